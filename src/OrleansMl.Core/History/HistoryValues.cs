using System.Text;

namespace OrleansMl.Core.History;

/// <summary>
/// Measurements as sums and weights. Those of different silos and times are combined by addition, which keeps totals, means and
/// percentiles correct in steps of any length. Not thread-safe.
/// </summary>
public sealed class HistoryValues
{
    private const double LargestExactInteger = 1L << 53;
    private readonly Dictionary<
        (HistoryField Field, string Label),
        (double Sum, double Weight)
    > _cells = [];

    /// <summary>The quantities that have a value.</summary>
    public IEnumerable<(HistoryField Field, string Label)> Keys => _cells.Keys;

    /// <summary>Adds to a total.</summary>
    public HistoryValues Count(HistoryField field, double count, string label = "") =>
        Add(field, label, count, 0);

    /// <summary>Adds a measurement to a weighted mean.</summary>
    public HistoryValues Measure(
        HistoryField field,
        double value,
        string label = "",
        double weight = 1
    ) => Add(field, label, value * weight, weight);

    /// <summary>Adds other measurements, or a fraction of them.</summary>
    public void Add(HistoryValues other, double fraction = 1)
    {
        ArgumentNullException.ThrowIfNull(other);
        foreach (var ((field, label), (sum, weight)) in other._cells)
            Add(field, label, sum * fraction, weight * fraction);
    }

    /// <summary>Returns a total, or null if nothing was counted.</summary>
    public double? Total(HistoryField field, string label = "") =>
        _cells.TryGetValue((field, label), out var cell) ? cell.Sum : null;

    /// <summary>Returns a weighted mean, or null if nothing was measured.</summary>
    public double? Mean(HistoryField field, string label = "") =>
        _cells.TryGetValue((field, label), out var cell) && cell.Weight > 0
            ? cell.Sum / cell.Weight
            : null;

    /// <summary>Returns the stored form.</summary>
    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        foreach (var ((field, label), (sum, weight)) in _cells)
        {
            writer.Write7BitEncodedInt((int)field);
            writer.Write(label);
            WriteNumber(writer, sum);
            WriteNumber(writer, weight);
        }
        return bytes.ToArray();
    }

    /// <summary>Reads the stored form. Fields that a later release added are kept.</summary>
    public static HistoryValues FromBytes(byte[] bytes)
    {
        ArgumentNullException.ThrowIfNull(bytes);
        var values = new HistoryValues();
        using var reader = new BinaryReader(new MemoryStream(bytes), Encoding.UTF8);
        while (reader.BaseStream.Position < bytes.Length)
            values.Add(
                (HistoryField)reader.Read7BitEncodedInt(),
                reader.ReadString(),
                ReadNumber(reader),
                ReadNumber(reader)
            );
        return values;
    }

    private HistoryValues Add(HistoryField field, string label, double sum, double weight)
    {
        // One NaN would otherwise spoil every step that it is added to.
        if (!double.IsFinite(sum) || !double.IsFinite(weight))
            return this;

        var known = _cells.GetValueOrDefault((field, label));
        _cells[(field, label)] = (known.Sum + sum, known.Weight + weight);
        return this;
    }

    // Most numbers are small counts, which take one or two bytes this way. Zero announces a double.
    private static void WriteNumber(BinaryWriter writer, double number)
    {
        var isCount = number is >= 0 and < LargestExactInteger && double.IsInteger(number);
        writer.Write7BitEncodedInt64(isCount ? (long)number + 1 : 0);
        if (!isCount)
            writer.Write(number);
    }

    private static double ReadNumber(BinaryReader reader) =>
        reader.Read7BitEncodedInt64() is > 0 and var count ? count - 1 : reader.ReadDouble();
}
