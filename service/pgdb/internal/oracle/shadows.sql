-- This script prepares the template of all databases. It replaces the functions whose results differ between two runs.
-- They keep their memory in sequences, which ignore transactions. Messages with the code CK000 are for the oracle.

CREATE SCHEMA caulk;
CREATE EXTENSION pageinspect SCHEMA caulk;

-- Microseconds since 2000-01-01, or -1 if the statement is not expected to read the clock.
CREATE UNLOGGED SEQUENCE caulk.transaction_time MINVALUE -9223372036854775808;
CREATE UNLOGGED SEQUENCE caulk.statement_time MINVALUE -9223372036854775808;
CREATE UNLOGGED SEQUENCE caulk.clock_time MINVALUE -9223372036854775808;
-- The number of random values so far.
CREATE UNLOGGED SEQUENCE caulk.draws MINVALUE 0;
-- A real transaction ID minus the one that the service sees.
CREATE UNLOGGED SEQUENCE caulk.xid_shift MINVALUE -9223372036854775808;
-- The results of schema_digest and oid_digest before the command that runs.
CREATE UNLOGGED SEQUENCE caulk.oids_before MINVALUE 0;
CREATE UNLOGGED SEQUENCE caulk.schema_before MINVALUE -9223372036854775808;
SELECT setval(oid, 0) FROM pg_class WHERE relkind = 'S';
GRANT USAGE ON SCHEMA caulk TO PUBLIC;
GRANT ALL ON ALL SEQUENCES IN SCHEMA caulk TO PUBLIC;

-- Built-in functions are found by their OID, so they have to make way. Their new names start with "real_".
DO $$
DECLARE f record;
BEGIN
	FOR f IN SELECT oid::regprocedure AS signature, proname FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace AND (
		pronargs = 0 AND proname IN ('now', 'transaction_timestamp', 'statement_timestamp', 'clock_timestamp', 'random', 'gen_random_uuid',
			'uuidv4', 'uuidv7', 'pg_current_xact_id', 'txid_current', 'pg_current_snapshot', 'txid_current_snapshot')
		OR proname = 'age' AND pronargs = 1 AND proargtypes[0] <> 'xid'::regtype)
	LOOP
		EXECUTE format('ALTER FUNCTION %s RENAME TO %I', f.signature, 'real_' || f.proname);
	END LOOP;
END $$;

CREATE FUNCTION caulk.read_time(clock regclass) RETURNS timestamptz STABLE LANGUAGE plpgsql AS $$
DECLARE microseconds bigint := pg_sequence_last_value(clock);
BEGIN
	IF microseconds = -1 THEN
		RAISE INFO 'clock' USING ERRCODE = 'CK000';
	END IF;
	RETURN timestamptz '2000-01-01 00:00:00+00' + microseconds * interval '1 microsecond';
END $$;

CREATE FUNCTION pg_catalog.now() RETURNS timestamptz STABLE RETURN caulk.read_time('caulk.transaction_time');
CREATE FUNCTION pg_catalog.transaction_timestamp() RETURNS timestamptz STABLE RETURN now();
CREATE FUNCTION pg_catalog.statement_timestamp() RETURNS timestamptz STABLE RETURN caulk.read_time('caulk.statement_time');
CREATE FUNCTION pg_catalog.clock_timestamp() RETURNS timestamptz RETURN caulk.read_time('caulk.clock_time');
CREATE FUNCTION pg_catalog."current_timestamp"(int = 6) RETURNS timestamptz STABLE RETURN pg_catalog.timestamptz(now(), $1);
CREATE FUNCTION pg_catalog."localtimestamp"(int = 6) RETURNS timestamp STABLE RETURN pg_catalog.timestamp(now()::timestamp, $1);
CREATE FUNCTION pg_catalog."current_time"(int = 6) RETURNS timetz STABLE RETURN pg_catalog.timetz(now()::timetz, $1);
CREATE FUNCTION pg_catalog."localtime"(int = 6) RETURNS time STABLE RETURN pg_catalog.time(now()::time, $1);
CREATE FUNCTION pg_catalog."current_date"() RETURNS date STABLE RETURN now()::date;
CREATE FUNCTION pg_catalog.age(timestamptz) RETURNS interval STABLE RETURN age(now()::date::timestamptz, $1);
CREATE FUNCTION pg_catalog.age(timestamp) RETURNS interval STABLE RETURN age(now()::date::timestamp, $1);

-- nextval would change the result of lastval.
CREATE FUNCTION caulk.draw() RETURNS bytea RETURN sha256(int8send(setval('caulk.draws', pg_sequence_last_value('caulk.draws') + 1)));
CREATE FUNCTION caulk.uuid(version int, bytes bytea) RETURNS uuid LANGUAGE plpgsql AS $$
BEGIN
	bytes := set_byte(bytes, 6, (version << 4) | (get_byte(bytes, 6) & 15));
	RETURN encode(substr(set_byte(bytes, 8, 128 | (get_byte(bytes, 8) & 63)), 1, 16), 'hex');
END $$;
CREATE FUNCTION pg_catalog.random() RETURNS float8 RETURN ('x' || encode(caulk.draw(), 'hex'))::bit(52)::bigint / 2 ^ 52;
CREATE FUNCTION pg_catalog.gen_random_uuid() RETURNS uuid RETURN caulk.uuid(4, caulk.draw());
DO $$
BEGIN
	IF to_regproc('real_uuidv7') IS NOT NULL THEN
		CREATE FUNCTION pg_catalog.uuidv4() RETURNS uuid RETURN gen_random_uuid();
		CREATE FUNCTION pg_catalog.uuidv7() RETURNS uuid RETURN caulk.uuid(7,
			substr(int8send((extract(epoch FROM clock_timestamp()) * 1000)::bigint), 3)
			|| substr(int8send(pg_sequence_last_value('caulk.draws')), 7) || caulk.draw());
	END IF;
END $$;

CREATE FUNCTION caulk.shifted(id text) RETURNS bigint STABLE RETURN id::bigint - pg_sequence_last_value('caulk.xid_shift');
CREATE FUNCTION pg_catalog.txid_current() RETURNS bigint STABLE RETURN caulk.shifted(real_txid_current()::text);
CREATE FUNCTION pg_catalog.pg_current_xact_id() RETURNS xid8 STABLE RETURN txid_current()::text::xid8;
CREATE FUNCTION pg_catalog.pg_current_snapshot() RETURNS pg_snapshot STABLE RETURN (
	SELECT format('%s:%s:%s', caulk.shifted(pg_snapshot_xmin(s)::text), caulk.shifted(pg_snapshot_xmax(s)::text),
		(SELECT string_agg(caulk.shifted(x::text)::text, ',') FROM pg_snapshot_xip(s) x))::pg_snapshot
	FROM real_pg_current_snapshot() s);
CREATE FUNCTION pg_catalog.txid_current_snapshot() RETURNS txid_snapshot STABLE RETURN pg_current_snapshot()::text::txid_snapshot;

-- The most common volatile functions of pgcrypto, uuid-ossp and moddatetime are replaced as soon as a script installs them.
CREATE FUNCTION caulk.replace_volatile() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE f record;
BEGIN
	FOR f IN SELECT oid, proname FROM pg_proc WHERE oid >= 16384 AND probin IS NOT NULL
		AND proname IN ('gen_random_uuid', 'uuid_generate_v4', 'gen_random_bytes')
	LOOP
		EXECUTE format('CREATE OR REPLACE FUNCTION %s RETURNS %s RETURN %s', f.oid::regprocedure, pg_get_function_result(f.oid),
			CASE f.proname WHEN 'gen_random_bytes'
			THEN '(SELECT substr(string_agg(caulk.draw(), NULL), 1, $1) FROM generate_series(1, $1, 32))'
			ELSE 'pg_catalog.gen_random_uuid()' END);
	END LOOP;
	FOR f IN SELECT oid FROM pg_proc WHERE probin = '$libdir/moddatetime' LOOP
		EXECUTE format('CREATE OR REPLACE FUNCTION %s RETURNS trigger LANGUAGE plpgsql AS %L', f.oid::regprocedure,
			'BEGIN RETURN jsonb_populate_record(NEW, jsonb_build_object(TG_ARGV[0], now())); END');
	END LOOP;
END $$;
CREATE EVENT TRIGGER caulk_volatile ON ddl_command_end WHEN TAG IN ('CREATE EXTENSION') EXECUTE FUNCTION caulk.replace_volatile();

CREATE FUNCTION caulk.abort() RETURNS void LANGUAGE plpgsql AS $$ BEGIN RAISE 'aborted' USING ERRCODE = 'CK001'; END $$;

-- The state of a sequence, as in sequences.go. It is NULL while reading it would wait for a lock.
CREATE FUNCTION caulk.sequence_state(sequence regclass) RETURNS text LANGUAGE plpgsql AS $$
DECLARE state text;
BEGIN
	IF NOT EXISTS (SELECT FROM pg_lock_status() WHERE relation = sequence AND mode = 'AccessExclusiveLock') THEN
		EXECUTE format('SELECT last_value || CASE WHEN is_called THEN %L ELSE %L END FROM %s', '', ' is next', sequence) INTO state;
	END IF;
	RETURN state;
END $$;

-- Runs an INSERT without the CHECK constraints of its table and of all domains, and without NOT NULL. No statement turns these off, so
-- it changes the catalog, and undoes that before anybody else can see it. An update of pg_class makes the server read the constraints again.
CREATE DOMAIN caulk.anything AS int CHECK (true);
CREATE FUNCTION caulk.insert_unchecked(target oid, statement text, rows text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	checks pg_constraint[] := ARRAY(SELECT c FROM pg_constraint c WHERE contype = 'c' AND oid >= 16384 AND conrelid IN (0, target));
	required int[] := ARRAY(SELECT conkey[1] FROM pg_constraint WHERE contype = 'n' AND conrelid = target AND NOT convalidated);
BEGIN
	UPDATE pg_constraint c SET conbin = (SELECT conbin FROM pg_constraint WHERE contypid = 'caulk.anything'::regtype) FROM unnest(checks) s WHERE c.oid = s.oid;
	UPDATE pg_attribute SET attnotnull = false WHERE attrelid = target AND attnum = ANY(required);
	UPDATE pg_class SET relchecks = relchecks WHERE oid = target;
	EXECUTE statement USING rows;
	UPDATE pg_constraint c SET conbin = s.conbin FROM unnest(checks) s WHERE c.oid = s.oid;
	UPDATE pg_attribute SET attnotnull = true WHERE attrelid = target AND attnum = ANY(required);
	UPDATE pg_class SET relchecks = relchecks WHERE oid = target;
END $$;

-- A hash of all rows of the catalog that are not initdb's. It leaves out what differs if a definition is repeated: the positions in its
-- text, and the OIDs of defaults, indexes and constraints. A table that has been rewritten has another relfilenode.
CREATE FUNCTION caulk.schema_digest() RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog AS $$
DECLARE query text; digest bigint;
BEGIN
	SELECT string_agg(format('SELECT %L || (%s)::text FROM %1$s c WHERE age(xmin) <= $1', relname, CASE relname
		WHEN 'pg_attrdef' THEN $q$adrelid, adnum, CASE WHEN adbin::text LIKE '%{VAR%' THEN adbin::text ELSE pg_get_expr(adbin, 0) END$q$
		WHEN 'pg_attribute' THEN $q$attrelid::regclass, to_jsonb(c) - 'attrelid'$q$
		WHEN 'pg_class' THEN $q$to_jsonb(c) - CASE WHEN relkind IN ('i', 'I') THEN '{oid,relfilenode,relpages,reltuples}' ELSE '{}'::text[] END$q$
		WHEN 'pg_constraint' THEN $q$to_jsonb(c) - '{oid,conindid}'::text[]$q$
		WHEN 'pg_description' THEN 'pg_describe_object(classoid, objoid, objsubid), description'
		WHEN 'pg_index' THEN $q$indexrelid::regclass, to_jsonb(c) - '{indexrelid,indcheckxmin}'::text[]$q$
		WHEN 'pg_trigger' THEN $q$to_jsonb(c) - CASE WHEN tgisinternal THEN '{oid,tgname,tgconstraint,tgconstrindid}' ELSE '{}'::text[] END$q$
		ELSE 'c' END), ' UNION ALL ')
	INTO query FROM pg_class
	WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r' AND NOT relisshared AND relname <> 'pg_depend' AND has_table_privilege(oid, 'SELECT');
	EXECUTE format($q$SELECT sum(hashtextextended(regexp_replace(r, ':\w*(location|stmt_len) -?\d+', '', 'g'), 0)) %% 2 ^ 62::numeric FROM (%s) rows(r)$q$, query)
	INTO digest USING (SELECT age(xmin) FROM pg_namespace WHERE nspname = 'caulk');
	RETURN digest;
END $$;
CREATE FUNCTION caulk.oid_digest() RETURNS bigint
	RETURN (SELECT sum(indexrelid::bigint) FROM pg_index) + (SELECT sum(oid::bigint) FROM pg_constraint);

-- These are attached to the tables and to the database once the schema is complete.
CREATE FUNCTION caulk.report_write() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	RAISE INFO 'write' USING ERRCODE = 'CK000', DETAIL = TG_RELID;
	RETURN NULL;
END $$;
-- Many services define their schema again at each start. That is no change if the command affects only the catalog, and leaves it equal.
CREATE FUNCTION caulk.report_ddl() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE may_repeat bool := TG_TAG IN ('ALTER TABLE', 'ALTER TYPE', 'COMMENT', 'CREATE FUNCTION', 'CREATE PROCEDURE', 'CREATE TRIGGER', 'CREATE VIEW');
BEGIN
	IF TG_EVENT = 'ddl_command_start' THEN
		PERFORM setval('caulk.schema_before', caulk.schema_digest()), setval('caulk.oids_before', caulk.oid_digest()) WHERE may_repeat;
	ELSIF may_repeat AND caulk.schema_digest() = pg_sequence_last_value('caulk.schema_before') THEN
		RAISE INFO '%', CASE caulk.oid_digest() WHEN pg_sequence_last_value('caulk.oids_before') THEN 'same ddl' ELSE 'equal ddl' END USING ERRCODE = 'CK000';
	ELSIF may_repeat OR TG_EVENT = 'sql_drop' THEN
		RAISE INFO 'ddl' USING ERRCODE = 'CK000';
	ELSIF EXISTS (SELECT FROM pg_event_trigger_ddl_commands()) THEN
		RAISE INFO 'ddl' USING ERRCODE = 'CK000';
	END IF;
END $$;
