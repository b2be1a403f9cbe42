// This file keeps the folder out of the module that users download. Only tests in a checkout read it.
module testdata
