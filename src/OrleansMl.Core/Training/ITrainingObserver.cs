using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Diagnostics;

namespace OrleansMl.Core.Training;

/// <summary>Receives an engine's reports. Called on the training thread, so implementations must return quickly.</summary>
public interface ITrainingObserver
{
    /// <summary>Asks the engine to stop at the next step.</summary>
    CancellationToken Stop { get; }

    /// <summary>Asks for a checkpoint at the next step and then a stop: the silo is leaving.</summary>
    bool HandOverRequested { get; }

    /// <summary>Reports progress and new metric points.</summary>
    void OnProgress(TrainingProgress progress, IReadOnlyList<MetricPoint> points);

    /// <summary>Reports work that completes no step, such as a long pass over the rows.</summary>
    void OnActivity() { }

    /// <summary>Reports new results of the diagnostics.</summary>
    void OnDiagnostics(DiagnosticsUpdate update) { }

    /// <summary>Reports a complete checkpoint file. The observer takes ownership of it.</summary>
    void OnCheckpoint(string path, long step);
}
