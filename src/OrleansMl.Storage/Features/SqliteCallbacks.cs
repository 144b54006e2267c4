using OrleansMl.Storage.Features.Syntax;
using OrleansMl.Storage.Features.Translation;
using SQLitePCL;

namespace OrleansMl.Storage.Features;

/// <summary>
/// Registers callbacks as SQLite functions. SQLite turns NaN into NULL, so NaN travels as an empty blob, which SQLite orders as DuckDB
/// orders NaN: equal to itself and above every number.
/// </summary>
internal static class SqliteCallbacks
{
    /// <param name="database">The connection.</param>
    /// <param name="name">The function's name in SQL.</param>
    /// <param name="onError">Called before the statement fails because of this function.</param>
    public static int Register(sqlite3 database, string name, SqlCallback callback, Action onError)
    {
        var values = new object?[callback.Arity];
        return raw.sqlite3_create_function(
            database,
            name,
            // SQLite limits a declared number of arguments more narrowly than a variable one.
            -1,
            raw.SQLITE_DETERMINISTIC,
            null,
            (context, _, arguments) =>
            {
                try
                {
                    for (var i = 0; i < values.Length; i++)
                        values[i] = Read(arguments[i]);

                    Write(context, callback.Invoke(values));
                }
                // An exception that unwinds through SQLite's native frames would end the process.
                catch (Exception error)
                {
                    onError();
                    raw.sqlite3_result_error(
                        context,
                        error is SqlExpressionException
                            ? error.Message
                            : $"{error.GetType().Name}: {error.Message}"
                    );
                }
                finally
                {
                    Array.Clear(values);
                }
            }
        );
    }

    private static object? Read(sqlite3_value value) =>
        raw.sqlite3_value_type(value) switch
        {
            raw.SQLITE_NULL => null,
            raw.SQLITE_INTEGER => raw.sqlite3_value_int64(value),
            raw.SQLITE_FLOAT => raw.sqlite3_value_double(value),
            raw.SQLITE_BLOB when raw.sqlite3_value_bytes(value) == 0 => double.NaN,
            _ => raw.sqlite3_value_text(value).utf8_to_string(),
        };

    private static void Write(sqlite3_context context, object? value)
    {
        switch (value)
        {
            case long integer:
                raw.sqlite3_result_int64(context, integer);
                break;
            case double.NaN:
                raw.sqlite3_result_zeroblob(context, 0);
                break;
            case double number:
                raw.sqlite3_result_double(context, number);
                break;
            case string text:
                raw.sqlite3_result_text(context, text);
                break;
            default:
                raw.sqlite3_result_null(context);
                break;
        }
    }
}
