using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Counts how often each distinct row occurs among the training rows and among the held-out rows. Above its capacity it counts only
/// rows with small hashes, which is a random sample that contains either all copies of a row or none.
/// </summary>
internal sealed class RowOccurrences
{
    private const int Capacity = 200_000;

    private readonly Dictionary<ulong, (long Training, long HeldOut)> _counts = [];
    private ulong _maxHash = ulong.MaxValue;

    /// <summary>All training rows, counted or not.</summary>
    public long AllTrainingRows { get; private set; }

    /// <summary>Whether only a sample was counted.</summary>
    public bool IsSampled => _maxHash < ulong.MaxValue;

    public long TrainingRows => _counts.Values.Sum(count => count.Training);

    /// <summary>The training rows that have a copy among the other training rows.</summary>
    public long RepeatedTrainingRows =>
        _counts.Values.Where(count => count.Training > 1).Sum(count => count.Training);

    public long HeldOutRows => _counts.Values.Sum(count => count.HeldOut);

    /// <summary>The held-out rows that have a copy among the training rows.</summary>
    public long RepeatedHeldOutRows =>
        _counts.Values.Where(count => count.Training > 0).Sum(count => count.HeldOut);

    public void Add(ulong hash, bool isHeldOut)
    {
        if (!isHeldOut)
            AllTrainingRows++;
        if (hash > _maxHash)
            return;

        ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, hash, out _);
        if (isHeldOut)
            count.HeldOut++;
        else
            count.Training++;

        if (_counts.Count <= Capacity)
            return;
        _maxHash /= 2;
        foreach (var dropped in _counts.Keys.Where(key => key > _maxHash).ToList())
            _counts.Remove(dropped);
    }
}
