using System.Collections.Concurrent;

namespace OrleansMl.Console.Operations;

/// <summary>One refresh of all live pages, with the readings that they share.</summary>
/// <param name="stopping">Cancels the readings when the silo stops. A viewer who leaves must not cancel those of the others.</param>
internal sealed class LiveTick(CancellationToken stopping)
{
    private readonly ConcurrentDictionary<string, Lazy<Task>> _readings = new();

    /// <summary>Returns the reading with this key, which the first caller starts.</summary>
    public Task<T> ShareAsync<T>(string key, Func<CancellationToken, Task<T>> read) =>
        (Task<T>)_readings.GetOrAdd(key, new Lazy<Task>(() => read(stopping))).Value;
}
