using System.Buffers;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Connectors.Tables;

/// <summary>A result column, and the quoted name and lower-case type of the table's column that receives it.</summary>
internal sealed record DestinationColumn(DatasetColumn Source, string Name, string Type)
{
    public bool IsBinary { get; init; }

    private bool IsArray => Type.EndsWith(']');

    /// <summary>Returns a row's value as a long, double, bool, DateTime, string or byte array; null if it is missing.</summary>
    public object? GetValue(ColumnBatch values, int row) =>
        Source.Kind switch
        {
            _ when values.Missing?[row] is true => null,
            ColumnKind.Integer => values.Integers![row],
            ColumnKind.Number => double.IsNaN(values.Numbers![row]) ? null : values.Numbers[row],
            ColumnKind.Boolean => values.Booleans![row],
            ColumnKind.Date => DateTime.UnixEpoch.AddTicks(
                values.Integers![row] * TimeSpan.TicksPerMicrosecond
            ),
            ColumnKind.Vector => FormatVector(
                new ArraySegment<float>(values.Vectors!, row * Source.Shape[0], Source.Shape[0])
            ),
            ColumnKind.Tensor => IsArray
                ? values.Tensors![row]?.ToString().Replace('[', '{').Replace(']', '}')
                : values.Tensors![row]?.ToString(),
            _ => IsBinary && values.Texts![row] is { } hex ? ParseHex(hex) : values.Texts![row],
        };

    /// <summary>Returns whether the database's text or bytes for a stored value still mean the value that was sent.</summary>
    public static bool IsPreserved(object sent, object stored) =>
        (sent, stored) switch
        {
            (byte[] bytes, byte[] other) => bytes.AsSpan().SequenceEqual(other),
            (long integer, string text) => decimal.TryParse(
                text,
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var other
            )
                && other == integer,
            (double number, string text) => double.TryParse(
                text,
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var other
            ) && other.Equals(number),
            (bool boolean, string text) => boolean == text is "1" or "true" or "\u0001",
            (DateTime date, string text) => DateTimeOffset.TryParse(
                text,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var other
            )
                && other.UtcDateTime == date,
            (string value, string text) => Normalize(value) == Normalize(text),
            _ => false,
        };

    // Databases respell UUIDs, and pad decimals and fixed-width strings.
    private static string Normalize(string text)
    {
        if (Guid.TryParse(text, out var uuid))
            return uuid.ToString();
        return
            text.TrimStart('-').Split('.') is [var whole, var fraction]
            && (whole + fraction).All(char.IsAsciiDigit)
            ? text.TrimEnd('0').TrimEnd('.')
            : text.TrimEnd(' ');
    }

    private string FormatVector(IEnumerable<float> elements)
    {
        var list = string.Join(
            ',',
            elements.Select(element => element.ToString(CultureInfo.InvariantCulture))
        );
        return IsArray ? $"{{{list}}}" : $"[{list}]";
    }

    // Imports read binary columns as hexadecimal text.
    private byte[] ParseHex(string text)
    {
        var bytes = new byte[text.Length / 2];
        return Convert.FromHexString(text, bytes, out _, out _) is OperationStatus.Done
            ? bytes
            : throw new InvalidInputException(
                $"write_to: the table's column {Name} is binary, but '{Source.Name}' has a value that is not hexadecimal."
            );
    }
}
