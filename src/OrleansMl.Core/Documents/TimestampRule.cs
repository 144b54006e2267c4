using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Documents;

/// <summary>Accepts a date or timestamp. Values without an offset are UTC.</summary>
internal sealed partial class TimestampRule : ValueRule
{
    private const string Form =
        "^[0-9]{4}-[0-9]{2}-[0-9]{2}([Tt ][0-9]{2}:[0-9]{2}(:[0-9]{2})?([.][0-9]{1,7})?([Zz]|[+-][0-9]{2}:[0-9]{2})?)?$";

    public override string Expected => "a timestamp such as 2027-03-01T00:00:00Z";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not ScalarNode { Text: var text } || !Moment().IsMatch(text))
            return Mismatch(node, path, reading);
        if (
            DateTimeOffset.TryParse(
                text,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var moment
            )
        )
            return moment;
        reading.Report(
            node,
            path,
            $"expected a valid timestamp such as 2027-03-01T00:00:00Z, got '{text}'."
        );
        return null;
    }

    public override JsonObject ToJsonSchema() => new() { ["type"] = "string", ["pattern"] = Form };

    [GeneratedRegex(Form, RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Moment();
}
