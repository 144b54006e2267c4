using System.Globalization;
using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts an integer within a range.</summary>
internal sealed class IntegerRule(long minimum, long maximum) : ValueRule
{
    public override string Expected => $"an integer from {minimum:#,0} to {maximum:#,0}";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not ScalarNode { Number: { } number } scalar)
            return Mismatch(node, path, reading);
        if (
            !long.TryParse(
                scalar.Text,
                NumberStyles.AllowLeadingSign,
                CultureInfo.InvariantCulture,
                out var whole
            )
        )
        {
            // As in JSON Schema, 1e3 and 1000.0 are integers. Beyond 2^53, a double is too imprecise to decide.
            if (!(Math.Abs(number) <= 1L << 53) || number != Math.Floor(number))
                return Mismatch(node, path, reading);
            whole = (long)number;
        }
        return whole >= minimum && whole <= maximum ? whole : Mismatch(node, path, reading);
    }

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "integer",
            ["minimum"] = minimum,
            ["maximum"] = maximum,
        };
}
