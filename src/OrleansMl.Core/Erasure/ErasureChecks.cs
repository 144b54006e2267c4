using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Core.Erasure;

/// <summary>Validates erasure requests. No message quotes a value, because errors are logged.</summary>
public static class ErasureChecks
{
    /// <summary>The maximum number of hashes in a record.</summary>
    public const int MaxHashes = 200_000;

    private const int MaxColumns = 20;
    private const int MaxNames = 1_000;
    private const int MaxNameLength = 200;

    /// <exception cref="InvalidInputException">The request is invalid.</exception>
    public static void Check(ErasureRequest request)
    {
        CheckNames("retiredSilos", request.RetiredSilos);
        CheckNames("unrelated", request.Unrelated);
        if (request.Record is { } record)
        {
            Require(
                request
                    is {
                        Columns: null or [],
                        Values: null or [],
                        Project: null,
                        Match: ErasureMatch.Auto or ErasureMatch.Everywhere
                    },
                "record: cannot be combined with columns, values, project or the match 'columns', because the record determines them."
            );
            Check(record);
            return;
        }

        Check(request.Columns);
        Require(Enum.IsDefined(request.Match), "match: expected auto, columns or everywhere.");
        Require(
            request.Values is { Count: > 0 and <= ErasureRequest.MaxValues },
            $"values: expected 1 to {ErasureRequest.MaxValues} values, got {request.Values?.Count ?? 0}."
        );

        var shortest = request.Match is ErasureMatch.Everywhere ? ValueHasher.MinSearchLength : 1;
        foreach (var (index, value) in request.Values!.Select(value => value?.Trim() ?? "").Index())
        {
            var bytes = Encoding.UTF8.GetByteCount(value);
            Require(
                bytes >= shortest && bytes <= ValueHasher.MaxValueBytes,
                $"values[{index}]: expected {shortest} to {ValueHasher.MaxValueBytes} bytes, got {bytes}."
            );
            Require(
                !value.Any(char.IsControl),
                $"values[{index}]: expected one line of text, got a control character."
            );
            Require(
                value != ErasedValues.Placeholder,
                $"values[{index}]: expected an identifier, got the placeholder for erased values."
            );
        }
    }

    private static void Check(ErasureRecord record)
    {
        Check(record.Columns);
        Require(
            record is { Id: not null, Hashes.Count: > 0 and <= MaxHashes }
                && ResourceName.IsValid(record.Id)
                && (record.Project is null || ResourceName.IsValid(record.Project))
                && IsHex(record.Key, 2 * ValueHasher.KeyBytes)
                && record.Hashes.All(hash =>
                    hash
                        is {
                            SearchLength: 0
                                or (>= ValueHasher.MinSearchLength and <= ValueHasher.MaxValueBytes)
                        }
                    && IsHex(hash.Hash, 32)
                ),
            "record: expected an unchanged record from 'oml erasure export', got one with an invalid ID, project, key or hash."
        );
    }

    private static void Check(IReadOnlyList<string>? columns)
    {
        Require(
            columns is { Count: > 0 and <= MaxColumns },
            $"columns: expected 1 to {MaxColumns} names, got {columns?.Count ?? 0}."
        );
        Require(
            columns!.All(name => name is { Length: > 0 and <= MaxNameLength }),
            $"columns: expected names of 1 to {MaxNameLength} characters."
        );
    }

    private static void CheckNames(string field, IReadOnlyList<string>? names) =>
        Require(
            names is null
                || (
                    names.Count <= MaxNames
                    && names.All(name => name is { Length: > 0 and <= MaxNameLength })
                ),
            $"{field}: expected at most {MaxNames} names of 1 to {MaxNameLength} characters."
        );

    private static bool IsHex(string? text, int length) =>
        text?.Length == length && text.All(char.IsAsciiHexDigitLower);

    private static void Require(bool condition, string message)
    {
        if (!condition)
            throw new InvalidInputException(message);
    }
}
