namespace OrleansMl.Core.Averaging;

/// <summary>Runs tensor loops on dedicated threads. Using the thread pool would stall the silo's calls.</summary>
public interface IWorkers
{
    /// <summary>Calls <paramref name="work"/> once with each number from 0 to below <paramref name="count"/>, in any order and several at once, and returns when all have returned.</summary>
    /// <param name="count">At least 0.</param>
    /// <param name="work">The loop body. Its first exception stops further iterations from starting and is rethrown.</param>
    void ForEach(long count, Action<long> work);
}
