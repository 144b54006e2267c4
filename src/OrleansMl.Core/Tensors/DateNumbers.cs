using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>
/// Checks the numbers that callers send for dates, which must be microseconds since 1970. Read as microseconds, a count of days, seconds
/// or milliseconds is a date within 84 days of 1970-01-01, and a count of nanoseconds is beyond the year 9999.
/// </summary>
public static class DateNumbers
{
    /// <summary>What a date input takes, in words.</summary>
    public const string Expected =
        "a date like 2025-03-31 or 2025-03-31T14:05:00, or microseconds since 1970 (not seconds, milliseconds or nanoseconds)";

    // The year 2200 in milliseconds.
    private const long LargestInCoarserUnit = 7_258_118_400_000;

    /// <summary>Returns whether a number can be told to count microseconds.</summary>
    public static bool AreMicroseconds(long value) =>
        value == 0 || (IsDate(value) && Math.Abs(value) >= LargestInCoarserUnit);

    /// <summary>Checks the tensors that a caller built for date inputs. Tensors that are wrong in other ways are left to <see cref="TensorValidation"/>.</summary>
    /// <exception cref="InvalidInputException">A tensor's numbers are in another unit.</exception>
    public static void Check(ModelSignature signature, IReadOnlyList<InferenceTensor> tensors)
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(tensors);
        for (var i = 0; i < signature.Inputs.Count; i++)
        {
            if (signature.Inputs[i] is not { Kind: ColumnKind.Date } input)
                continue;

            foreach (var tensor in tensors)
            {
                if (
                    tensor is not null
                    && (tensor.Name == input.Name || tensor.Name == input.Column)
                )
                    Check(TensorWidening.Widen(tensor, "INT64"));
            }
        }
    }

    // A tensor has no other way to hold a date close to 1970, such as a birthday. So it passes at midnight, or next to other dates.
    private static void Check(InferenceTensor tensor)
    {
        if (tensor.Datatype != "INT64")
            return;

        long? doubtful = null;
        var hasClearDate = false;
        foreach (var value in MemoryMarshal.Cast<byte, long>(tensor.Data.Span))
        {
            if (value is long.MinValue or 0)
                continue;
            if (!IsDate(value))
                throw WrongUnit(tensor, value);

            if (AreMicroseconds(value))
                hasClearDate = true;
            else if (value % TimeSpan.MicrosecondsPerDay != 0)
                doubtful ??= value;
        }

        if (!hasClearDate && doubtful is { } first)
            throw WrongUnit(tensor, first);
    }

    private static bool IsDate(long value) =>
        value >= DatasetDates.Earliest && value <= DatasetDates.Latest;

    private static InvalidInputException WrongUnit(InferenceTensor tensor, long value) =>
        new(
            $"input '{tensor.Name}': expected dates as microseconds since 1970, got {value}, which would be {(IsDate(value) ? DatasetDates.Format(value) : "outside the years 1 to 9999")}. Convert seconds, milliseconds or nanoseconds to microseconds."
        );
}
