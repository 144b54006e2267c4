using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Services.Work;

namespace OrleansMl.Federated.Simulation;

/// <summary>
/// A cluster simulation's outcomes and its devices' state. One write at the start of each round saves both, so that the next attempt can
/// repeat exactly the tasks that came after it. The devices' state is stored as files of the task. Thread-safe.
/// </summary>
internal sealed class SimulationProgress : IDisposable
{
    private const string StatePrefix = "device-";
    private const int MaxNotes = 20;

    private readonly WorkContext<SimulationTask, SimulationResult> _work;
    private readonly IReadOnlySet<int> _attackers;
    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _writing = new(1);
    private readonly SortedSet<long> _participants;
    private readonly HashSet<(int Round, int Device)> _unfinished = [];
    private readonly Dictionary<string, WorkFile> _states;
    private readonly Dictionary<string, WorkFile> _unsaved = new(StringComparer.Ordinal);
    private SimulationResult _current;
    private SimulationResult _saved;

    public SimulationProgress(
        WorkContext<SimulationTask, SimulationResult> work,
        SimulationSpec spec
    )
    {
        _work = work;
        _attackers = spec.Attackers();
        _saved = work.Checkpoint ?? new SimulationResult { Job = work.Document.Job };
        _current = _saved;
        _participants = [.. DeviceNumbers.Unpack((_saved.Position?.Participants ?? default).Span)];
        _states = work.Start.Files.ToDictionary(file => file.Name, StringComparer.Ordinal);
    }

    /// <summary>The outcomes so far.</summary>
    public SimulationResult Current
    {
        get
        {
            lock (_lock)
                return _current with { Position = null };
        }
    }

    /// <summary>Returns the name of the file with a device's state.</summary>
    public static string FileOf(int device) => $"{StatePrefix}{device}";

    /// <summary>Returns what a device has kept from earlier rounds.</summary>
    public ArtifactId? StateOf(int device)
    {
        lock (_lock)
            return _states.GetValueOrDefault(FileOf(device))?.Artifact;
    }

    /// <summary>Records that a device has received a task.</summary>
    public void Begin(int device, int round)
    {
        lock (_lock)
            _unfinished.Add((round, device));
    }

    /// <summary>Records a task's result.</summary>
    public void Finish(int device, int round, string slot, AssignmentResult result)
    {
        lock (_lock)
        {
            _unfinished.Remove((round, device));
            if (result.State is { } state)
            {
                _unsaved[state.Name] = state;
                _states[state.Name] = state;
            }
            _current = _current with
            {
                Statistics = _current.Statistics.Add(
                    result.Outcome,
                    round,
                    _attackers.Contains(device),
                    isFirst: !result.Outcome.DroppedOut && _participants.Add(device + 1)
                ),
                Slots = _current.Slots.SetItem(slot, _current.Slots.GetValueOrDefault(slot) + 1),
            };
            foreach (var note in result.Notes)
                Note(note);
        }
    }

    /// <summary>Adds a note, which the next write saves. Returns whether it is new.</summary>
    public bool Note(string note)
    {
        lock (_lock)
        {
            if (
                _current.Notes.Count == MaxNotes
                || _current.Notes.Contains(note, StringComparer.Ordinal)
            )
                return false;
            _current = _current with { Notes = [.. _current.Notes, note] };
            return true;
        }
    }

    /// <summary>Adds a note and saves it at once.</summary>
    public Task PublishAsync(string note, CancellationToken cancellationToken) =>
        Note(note) ? WriteAsync(() => new([], []), cancellationToken) : Task.CompletedTask;

    /// <summary>Saves the state before a round's first device is admitted.</summary>
    public Task SaveAsync(int round, long visits, CancellationToken cancellationToken) =>
        WriteAsync(
            () =>
            {
                var unfinished = _unfinished
                    .GroupBy(task => task.Round, task => task.Device)
                    .ToDictionary(devices => devices.Key, devices => devices.ToArray());
                _saved = _current with
                {
                    Position = new(
                        round,
                        visits,
                        unfinished,
                        DeviceNumbers.Pack([.. _participants])
                    ),
                };
                WorkFileChanges changes = new([.. _unsaved.Values], []);
                _unsaved.Clear();
                return changes;
            },
            cancellationToken
        );

    /// <summary>Deletes the devices' state, once the job has succeeded.</summary>
    public Task DeleteStatesAsync(CancellationToken cancellationToken) =>
        WriteAsync(() => new([], [StatePrefix]), cancellationToken);

    public void Dispose() => _writing.Dispose();

    private async Task WriteAsync(
        Func<WorkFileChanges> prepare,
        CancellationToken cancellationToken
    )
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            WorkFileChanges changes;
            lock (_lock)
            {
                changes = prepare();
                _saved = _saved with { Notes = _current.Notes };
            }
            await _work.Link.ChangeFilesAsync(
                changes,
                JsonSerializer.Serialize(_saved, ContractsJson.Options),
                cancellationToken
            );
        }
        finally
        {
            _writing.Release();
        }
    }
}
