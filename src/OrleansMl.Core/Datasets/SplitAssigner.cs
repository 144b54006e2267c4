using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Datasets;

/// <summary>
/// Assigns rows to splits sequentially. With stratification, every stratum stays within one row of its target fraction in every split at all
/// times. Otherwise uses the row's hash or a random sequence over positions. Not thread-safe.
/// </summary>
public sealed class SplitAssigner
{
    private readonly SplitKind _kind;
    private readonly ulong _seed;
    private readonly double _test;
    private readonly double _validation;
    private readonly StratifiedSplits? _strata;
    private ulong _position;

    /// <param name="policy">A policy that passes <see cref="Check"/>. A Given policy without a stratification column has nothing to assign.</param>
    /// <param name="testGiven">Whether the source designates its test rows, so that only train and validation are assigned here.</param>
    /// <param name="rowsBefore">The row count of the version being appended to, so that the random sequence continues from there.</param>
    /// <param name="statisticsBefore">The statistics of the version being appended to, so that strata continue from their existing counts.</param>
    public SplitAssigner(
        SplitPolicy policy,
        bool testGiven = false,
        long rowsBefore = 0,
        IReadOnlyList<SplitStatistics>? statisticsBefore = null
    )
    {
        Check(policy);
        _kind = policy.Kind;
        _seed = SplitMix64.Hash((ulong)policy.Seed);
        _test = testGiven ? 0 : policy.Test;
        _validation = policy.Validation;
        _position = (ulong)rowsBefore;
        if (policy.StratifyBy is { } column)
        {
            _strata = new StratifiedSplits(1 - _test - _validation, _validation, _test, _seed);
            foreach (var split in statisticsBefore ?? [])
                if (
                    DatasetSplits.TryParse(split.Split, out var number)
                    && !(testGiven && number == DatasetSplits.Test)
                )
                    foreach (var known in split.Columns.Where(c => c.Column == column))
                    foreach (var value in known.Values)
                        _strata.AddKnown(value.Value, number, value.Count);
        }
    }

    /// <summary>Rejects fractions that are negative or leave no training rows.</summary>
    /// <exception cref="InvalidInputException">The message gives the key and the expected and actual values.</exception>
    public static void Check(SplitPolicy policy)
    {
        CheckShare("validation", policy.Validation);
        CheckShare("test", policy.Test);
        if (policy.Validation + policy.Test >= 1)
            throw new InvalidInputException(
                $"splits: the validation fraction {policy.Validation} and test fraction {policy.Test} leave no training rows. Their sum must be less than 1."
            );
        if (!Enum.IsDefined(policy.Kind))
            throw new InvalidInputException(
                $"splits: expected kind 'hash', 'random' or 'given', got {(int)policy.Kind}."
            );
        if (policy.Column is not null && policy.Kind != SplitKind.Given)
            throw new InvalidInputException(
                $"splits: 'kind' is {policy.Kind}, which does not read splits from a column. To use column '{policy.Column}', set 'kind' to 'given'. Otherwise, remove the 'column' setting."
            );
        if (policy.StratifyBy is not null && policy.Kind == SplitKind.Given)
            throw new InvalidInputException(
                $"splits: stratifyBy '{policy.StratifyBy}' cannot be combined with kind 'given'. Remove one of them."
            );
        if (policy.StratifyBy is not null && (policy.Time ?? policy.Group) is { } column)
            throw new InvalidInputException(
                $"splits: rows cannot be both stratified by '{policy.StratifyBy}' and split by '{column}'; remove one of the two settings."
            );
        if (policy is { Kind: SplitKind.Random, Time: { } time })
            throw new InvalidInputException(
                $"splits: rows cannot be split both at random and by the time column '{time}'. Remove either the random split or the time column."
            );
        if (
            policy
            is { Key: { } key }
                and not { Kind: SplitKind.Hash, StratifyBy: null, Time: null, Group: null }
        )
            throw new InvalidInputException(
                $"splits: the key '{key}' needs a split by hash, without a stratification, time or group column. Remove the key or the other setting."
            );
        if (policy.Time is not null && policy.Time == policy.Group)
            throw new InvalidInputException(
                $"splits: the time column and the group column must be different, but both are '{policy.Time}'. Remove the group column: rows with equal times already stay in the same split."
            );
    }

    /// <summary>Returns the next row's split: 0 train, 1 validation, 2 test.</summary>
    /// <param name="rowHash">A hash of the row's content; used by the hash policy alone.</param>
    /// <param name="stratum">The row's value in the stratification column, or empty if missing. Used only when stratifying.</param>
    public byte Assign(ulong rowHash, ReadOnlySpan<char> stratum)
    {
        var position = _position++;
        if (_strata is not null)
            return _strata.Assign(stratum);
        var u = SplitMix64.ToUnit(
            SplitMix64.Hash(_kind == SplitKind.Hash ? rowHash ^ _seed : position + _seed)
        );
        if (u < _test)
            return DatasetSplits.Test;
        return u < _test + _validation ? DatasetSplits.Validation : DatasetSplits.Train;
    }

    private static void CheckShare(string key, double share)
    {
        if (!(share >= 0 && share < 1))
            throw new InvalidInputException(
                $"splits.{key}: expected a fraction of at least 0 and less than 1, got {share}."
            );
    }
}
