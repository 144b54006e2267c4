using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>A .NET function that SQLite calls. Values are null, long, double or string.</summary>
/// <param name="Arity">The number of arguments.</param>
/// <param name="Body">Computes the result; it may also return int or bool.</param>
/// <param name="AcceptsNull">False if any NULL argument makes the result NULL.</param>
internal sealed record SqlCallback(int Arity, Func<object?[], object?> Body, bool AcceptsNull)
{
    /// <exception cref="SqlExpressionException">The function has no result for these arguments.</exception>
    public object? Invoke(object?[] arguments)
    {
        if (!AcceptsNull && Array.IndexOf(arguments, null) >= 0)
            return null;

        try
        {
            return Body(arguments) switch
            {
                bool flag => flag ? 1L : 0L,
                int number => (long)number,
                var other => other,
            };
        }
        catch (OverflowException)
        {
            throw new SqlExpressionException(
                "a number is outside the range of 64-bit integers; cast an operand to DOUBLE"
            );
        }
    }
}
