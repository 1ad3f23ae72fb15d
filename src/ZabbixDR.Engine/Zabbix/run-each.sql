-- The body of a function that runs the statements which its argument selects, and returns the value of each that has
-- one. Only a rollback frees the locks of a statement.
DECLARE
    statement text;
    value text;
BEGIN
    FOR statement IN EXECUTE $1 LOOP
        BEGIN
            EXECUTE statement INTO value;
            RAISE SQLSTATE 'ZD000';
        EXCEPTION WHEN SQLSTATE 'ZD000' THEN NULL;
        END;
        CONTINUE WHEN value IS NULL;
        RETURN NEXT value;
        EXIT WHEN @is_first_enough;
    END LOOP;
END
