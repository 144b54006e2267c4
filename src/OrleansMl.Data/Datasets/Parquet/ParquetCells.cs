using System.Globalization;
using System.Numerics;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Converts a Parquet column's values to its dataset kind and counts the unrepresentable ones. Not thread-safe.</summary>
internal sealed class ParquetCells(ParquetColumn column, ColumnBatch values)
{
    private const long MicrosecondsPerDay = 86_400_000_000;
    private const long NanosecondsPerMicrosecond = 1_000;

    // Within these limits both operands are exact doubles, so the quotient is correctly rounded.
    private const long LargestExact = 1L << 53;
    private const int LargestExactPower = 22;
    private const double FifteenDigits = 1e15;
    private const int JulianDayOf1970 = 2_440_588;

    private static readonly double[] Powers =
    [
        .. Enumerable.Range(0, LargestExactPower + 1).Select(p => Math.Pow(10, p)),
    ];

    /// <summary>The number of unrepresentable values, such as infinities, that were read as missing.</summary>
    public long Odd { get; private set; }

    public string? OddText { get; private set; }

    public void StoreMissing(int row)
    {
        if (values.Missing is { } missing)
            missing[row] = true;
        else if (values.Numbers is { } numbers)
            numbers[row] = double.NaN;
        else if (values.Tensors is { } tensors)
            tensors[row] = null;
        else
            values.Texts![row] = null;
    }

    /// <summary>Stores a physical integer according to its logical type.</summary>
    public void Store(long value, int row)
    {
        var type = column.Type;
        switch (type.Coding)
        {
            case ParquetCoding.Days:
                StoreDate(value * (Int128)MicrosecondsPerDay, row);
                break;
            case ParquetCoding.Timestamp:
                StoreDate(Microseconds(value, type.Unit), row);
                break;
            case ParquetCoding.Time:
                StoreText(TimeOfDay(Microseconds(value, type.Unit)), row);
                break;
            case ParquetCoding.Duration when values.Integers is null:
                Store((double)((decimal)value * type.Unit / ArrowDurations.Second), row);
                break;
            case ParquetCoding.Decimal:
                StoreDecimal(value, row);
                break;
            case ParquetCoding.Unsigned when value < 0:
                StoreLarge((ulong)value, row);
                break;
            default:
                StoreInteger(value, row);
                break;
        }
    }

    public void Store(double value, int row)
    {
        if (double.IsNaN(value))
            StoreMissing(row);
        else if (double.IsInfinity(value))
            StoreOdd(value.ToString(CultureInfo.InvariantCulture), row);
        else if (values.Numbers is { } numbers)
            numbers[row] = value;
        else
            StoreText(value.ToString("R", CultureInfo.InvariantCulture), row);
    }

    public void Store(bool value, int row)
    {
        if (values.Booleans is not { } booleans)
        {
            StoreText(value ? "true" : "false", row);
            return;
        }
        booleans[row] = value;
        values.Missing![row] = false;
    }

    public void Store(ParquetSharp.Int96 value, int row)
    {
        var nanoseconds = (long)(((ulong)(uint)value.B << 32) | (uint)value.A);
        StoreDate(
            ((value.C - JulianDayOf1970) * (Int128)MicrosecondsPerDay)
                + Microseconds(nanoseconds, 1),
            row
        );
    }

    /// <summary>Stores a decimal's or half's or UUID's bytes.</summary>
    public void Store(ReadOnlySpan<byte> bytes, int row)
    {
        switch (column.Type.Coding)
        {
            case ParquetCoding.Half:
                Store((double)BitConverter.ToHalf(bytes), row);
                break;
            case ParquetCoding.Uuid:
                StoreText(new Guid(bytes, bigEndian: true).ToString(), row);
                break;
            default:
                var unscaled = new BigInteger(bytes, isBigEndian: true);
                if (unscaled >= long.MinValue && unscaled <= long.MaxValue)
                    StoreDecimal((long)unscaled, row);
                else
                    StoreDecimal(unscaled, row);
                break;
        }
    }

    public void StoreText(string value, int row) => values.Texts![row] = value;

    private void StoreInteger(long value, int row)
    {
        if (values.Integers is { } integers)
        {
            integers[row] = value;
            values.Missing![row] = false;
        }
        else if (values.Numbers is not null && value is > LargestExact or < -LargestExact)
            StoreLarge(value, row);
        else if (values.Numbers is { } numbers)
            numbers[row] = value;
        else if (column.ClassNames is not { } names)
            StoreText(
                column.WritePeriod?.Invoke(value) ?? value.ToString(CultureInfo.InvariantCulture),
                row
            );
        else if (value >= 0 && value < names.Count)
            StoreText(names[(int)value], row);
        else
            StoreOdd(Invariant($"the unnamed class {value}"), row);
    }

    // Text preserves every digit; a lossy number is used only on request.
    private void StoreLarge(BigInteger value, int row)
    {
        if (values.Numbers is not null)
            StoreAsNumber(value.ToString(CultureInfo.InvariantCulture), row);
        else if (values.Texts is not null)
            StoreText(value.ToString(CultureInfo.InvariantCulture), row);
        else
            throw new UnreadColumnException(
                column.Column.Name,
                Invariant($"{value} does not fit in a 64-bit integer")
            );
    }

    private void StoreDecimal(long unscaled, int row)
    {
        var scale = column.Type.Scale;
        if (scale == 0)
            StoreInteger(unscaled, row);
        else if (
            values.Numbers is not null
            && Math.Abs((double)unscaled) < FifteenDigits
            && scale < Powers.Length
        )
            Store(unscaled / Powers[scale], row);
        else
            StoreDecimal((BigInteger)unscaled, row);
    }

    private void StoreDecimal(BigInteger unscaled, int row)
    {
        var scale = column.Type.Scale;
        if (scale == 0)
        {
            StoreLarge(unscaled, row);
            return;
        }

        var digits = BigInteger
            .Abs(unscaled)
            .ToString(CultureInfo.InvariantCulture)
            .PadLeft(scale + 1, '0');
        var text = $"{(unscaled.Sign < 0 ? "-" : "")}{digits[..^scale]}.{digits[^scale..]}";
        if (values.Texts is null)
            StoreAsNumber(text, row);
        else
            StoreText(column.KeepsScale ? text : text.TrimEnd('0').TrimEnd('.'), row);
    }

    private void StoreAsNumber(string text, int row)
    {
        var number = double.Parse(text, CultureInfo.InvariantCulture);
        if (column.IsExact && !SignificantDigits.AreShortest(text, number))
            throw new UnreadColumnException(
                column.Column.Name,
                $"{text} has more digits than a 64-bit float; --column {column.Column.Name}=number rounds it"
            );
        Store(number, row);
    }

    private void StoreDate(Int128 microseconds, int row)
    {
        if (microseconds < DatasetDates.Earliest || microseconds > DatasetDates.Latest)
            StoreOdd("a date outside the years 1 to 9999", row);
        else if (values.Integers is { } integers)
        {
            integers[row] = (long)microseconds;
            values.Missing![row] = false;
        }
        else
            StoreText(DatasetDates.Format((long)microseconds), row);
    }

    private void StoreOdd(string value, int row)
    {
        Odd++;
        OddText ??= value;
        StoreMissing(row);
    }

    // Round down to whole microseconds, also before 1970.
    private static Int128 Microseconds(long value, long unit) =>
        unit >= NanosecondsPerMicrosecond
            ? value * (Int128)(unit / NanosecondsPerMicrosecond)
            : ((Int128)value - (((value % 1_000) + 1_000) % 1_000)) / NanosecondsPerMicrosecond;

    private static string TimeOfDay(Int128 microseconds) =>
        TimeOnly
            .MinValue.Add(new TimeSpan((long)microseconds * TimeSpan.TicksPerMicrosecond))
            .ToString("HH:mm:ss.FFFFFF", CultureInfo.InvariantCulture);
}
