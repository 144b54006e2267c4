namespace OrleansMl.Core.Federated.Rounds;

/// <summary>
/// Threads for loops over tensors. They are never the pool's: a silo's calls wait behind whatever spins there.
/// </summary>
public interface IWorkers
{
    /// <summary>Calls <paramref name="work"/> once with each number from 0 to below <paramref name="count"/>, in any order and several at once, and returns when all have returned.</summary>
    /// <param name="count">At least 0.</param>
    /// <param name="work">Its first exception is thrown again here, after which no further number is begun.</param>
    void ForEach(long count, Action<long> work);
}
