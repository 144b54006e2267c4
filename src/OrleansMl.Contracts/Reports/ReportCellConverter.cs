using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Reports;

/// <summary>Reads and writes a <see cref="ReportCell"/> as a JSON number, string or null.</summary>
internal sealed class ReportCellConverter : JsonConverter<ReportCell>
{
    public override ReportCell Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) =>
        reader.TokenType is JsonTokenType.Number
            ? new ReportCell(reader.GetDouble(), null)
            : new ReportCell(null, reader.GetString());

    public override void Write(
        Utf8JsonWriter writer,
        ReportCell value,
        JsonSerializerOptions options
    )
    {
        if (value.Number is { } number && double.IsFinite(number))
            writer.WriteNumberValue(number);
        else
            writer.WriteStringValue(value.Text);
    }
}
