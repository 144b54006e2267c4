using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Core.Training;

public sealed record TrainingOutcome : WorkerOutcome
{
    /// <summary>Whether the attempt checkpointed and stopped for a requested hand-over. If so, the other properties are empty.</summary>
    public bool HandedOver { get; init; }

    /// <summary>Whether the attempt stopped at a requested pause. If so, it has scores but no model.</summary>
    public bool Paused { get; init; }

    /// <summary>The ONNX file.</summary>
    public string OnnxPath { get; init; } = "";

    /// <summary>The weights, safetensors.</summary>
    public string WeightsPath { get; init; } = "";

    /// <summary>Raw inputs and the trained model's outputs for some rows; see GoldenCheck in Core/Serving.</summary>
    public string GoldenPath { get; init; } = "";

    /// <summary>The file of out-of-fold predictions and ground truth for all rows; empty without cross-validation.</summary>
    public string HeldOutPath { get; init; } = "";

    /// <summary>The file of <see cref="JudgedPredictions"/>; empty unless the model was refitted on the rows that scored it.</summary>
    public string JudgedPath { get; init; } = "";

    /// <summary>The best number of trees or epochs, averaged over cross-validation folds; 0 if fixed by the configuration.</summary>
    public double Length { get; init; }

    /// <summary>Whether folds and ensemble members of this table train in parallel, on a slot with several cores.</summary>
    public bool FitsInParallel { get; init; }

    /// <summary>The metrics of each cross-validation fold that was scored, before any threshold tuning.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores
    {
        get => field ?? [];
        init;
    }

    public ModelSignature? Signature { get; init; }

    /// <summary>Scores on every split that has rows, by the exported ONNX model's semantics.</summary>
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];

    /// <summary>The final progress.</summary>
    public TrainingProgress? Progress { get; init; }

    /// <summary>Seconds of training, earlier attempts included.</summary>
    public double TrainingSeconds { get; init; }

    /// <summary>One-sentence notes for the user: the plan's, then the engine's (for example, skipped rows).</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The findings of the leakage and sanity checks; null if they did not run.</summary>
    public IReadOnlyList<TrainingWarning>? Warnings { get; init; }

    /// <summary>The seconds spent on the outputs of frozen encoders, before training.</summary>
    public double EmbeddingSeconds { get; init; }
}
