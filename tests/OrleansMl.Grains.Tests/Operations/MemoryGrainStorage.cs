using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Orleans.Runtime;
using Orleans.Storage;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Grains.Tests.Operations;

/// <summary>In-memory grain storage with contract JSON and ETag checks, like the real providers. Shared by a test's silos, with planned fault injection.</summary>
internal sealed class MemoryGrainStorage(FaultPlan faults) : IGrainStorage, IStoredStates
{
    private readonly ConcurrentDictionary<string, (byte[] Json, int Version)> _rows = new();

    public int Writes { get; private set; }

    /// <summary>Size of a grain's state as JSON; 0 when there is none.</summary>
    public int SizeOf(string grainId) =>
        _rows.TryGetValue(grainId, out var row) ? row.Json.Length : 0;

    /// <summary>All grains' states as they are written.</summary>
    public IReadOnlyList<byte[]> States => [.. _rows.Values.Select(row => row.Json)];

    /// <summary>Another activation, elsewhere, writes the same state: this one is out of date from now on.</summary>
    public void WriteElsewhere(string grainId) =>
        _rows.AddOrUpdate(
            grainId,
            _ => throw new InvalidOperationException(),
            (_, row) => (row.Json, row.Version + 1)
        );

    /// <summary>Changes a state's JSON, into what an earlier release wrote for example.</summary>
    public void Rewrite(string grainId, Func<string, string> change) =>
        _rows.AddOrUpdate(
            grainId,
            _ => throw new InvalidOperationException(),
            (_, row) =>
                (Encoding.UTF8.GetBytes(change(Encoding.UTF8.GetString(row.Json))), row.Version)
        );

    public Task<IReadOnlyList<(string Key, T State)>> ListAsync<T>(
        string stateName,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<(string, T)>>([
            .. from row in _rows
            where row.Key.StartsWith($"{stateName}/", StringComparison.Ordinal)
            select (
                row.Key[(stateName.Length + 1)..],
                JsonSerializer.Deserialize<T>(row.Value.Json, ContractsJson.Options)!
            ),
        ]);

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        if (faults.Down)
            throw new IOException("injected: the storage is down");
        if (_rows.TryGetValue(KeyOf(stateName, grainId), out var row))
        {
            grainState.State = JsonSerializer.Deserialize<T>(row.Json, ContractsJson.Options)!;
            grainState.ETag = row.Version.ToString(CultureInfo.InvariantCulture);
            grainState.RecordExists = true;
        }
        else
        {
            grainState.State = Activator.CreateInstance<T>();
            grainState.ETag = null;
            grainState.RecordExists = false;
        }
        return Task.CompletedTask;
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        faults.ApplyAsync($"state {KeyOf(stateName, grainId)}", () =>
        {
            var key = KeyOf(stateName, grainId);
            var version = Check(key, grainState.ETag) + 1;
            _rows[key] = (
                JsonSerializer.SerializeToUtf8Bytes(grainState.State, ContractsJson.Options),
                version
            );
            Writes++;
            grainState.ETag = version.ToString(CultureInfo.InvariantCulture);
            grainState.RecordExists = true;
            return Task.CompletedTask;
        });

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        faults.ApplyAsync($"clear {grainId}", () =>
        {
            var key = KeyOf(stateName, grainId);
            Check(key, grainState.ETag);
            _rows.TryRemove(key, out _);
            grainState.ETag = null;
            grainState.RecordExists = false;
            return Task.CompletedTask;
        });

    // A grain's main state is named after its type; any other state has its own row.
    private static string KeyOf(string stateName, GrainId grainId) =>
        stateName.StartsWith($"{grainId.Type}-", StringComparison.Ordinal)
            ? $"{stateName}/{grainId.Key}"
            : grainId.ToString();

    private int Check(string key, string? etag)
    {
        var version = _rows.TryGetValue(key, out var row) ? row.Version : 0;
        var expected = etag is null ? 0 : int.Parse(etag, CultureInfo.InvariantCulture);
        return version == expected
            ? version
            : throw new InconsistentStateException(
                $"{key} is at version {version}, the writer expected {expected}"
            );
    }
}
