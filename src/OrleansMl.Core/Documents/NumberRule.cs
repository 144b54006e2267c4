using System.Text.Json.Nodes;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Documents;

/// <summary>A finite real number in a range.</summary>
internal sealed class NumberRule(
    double minimum,
    double maximum,
    bool aboveMinimum = false,
    bool belowMaximum = false
) : ValueRule
{
    public override string Expected =>
        $"a number {(aboveMinimum ? "above" : "from")} {minimum:#,0.########} "
        + $"{(aboveMinimum ? "and " : "to ")}{(belowMaximum ? "below" : aboveMinimum ? "at most" : "")}".TrimEnd()
        + $" {maximum:#,0.########}";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not ScalarNode { Number: { } number })
            return Mismatch(node, path, reading);
        var inside =
            double.IsFinite(number)
            && (aboveMinimum ? number > minimum : number >= minimum)
            && (belowMaximum ? number < maximum : number <= maximum);
        return inside ? number : Mismatch(node, path, reading);
    }

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = "number",
            [aboveMinimum ? "exclusiveMinimum" : "minimum"] = DecimalDigits.ToDecimal(minimum),
            [belowMaximum ? "exclusiveMaximum" : "maximum"] = DecimalDigits.ToDecimal(maximum),
        };
}
