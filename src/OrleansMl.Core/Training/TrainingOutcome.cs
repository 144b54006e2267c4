using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training;

/// <summary>What an attempt made.</summary>
public sealed record TrainingOutcome
{
    /// <summary>Whether it stopped after a checkpoint because the observer asked for a hand-over; the rest is empty then.</summary>
    public bool HandedOver { get; init; }

    /// <summary>Whether it stopped where the job says that it is to pause; it has scores then, and no model.</summary>
    public bool Paused { get; init; }

    /// <summary>The ONNX file.</summary>
    public string OnnxPath { get; init; } = "";

    /// <summary>The weights, safetensors.</summary>
    public string WeightsPath { get; init; } = "";

    /// <summary>Raw inputs and the trained model's outputs for some rows; see GoldenCheck in Core/Serving.</summary>
    public string GoldenPath { get; init; } = "";

    /// <summary>Of a cross-validation: answers to all rows, each by a model that hadn't learnt it, and what is true; else empty.</summary>
    public string HeldOutPath { get; init; } = "";

    /// <summary>Trees or epochs that were enough, on average over a cross-validation's parts; 0: the configuration said how many.</summary>
    public double Length { get; init; }

    /// <summary>Whether folds and ensemble members of this table train in parallel, on a slot with several cores.</summary>
    public bool FitsInParallel { get; init; }

    /// <summary>The metrics of each cross-validation fold that was scored, before any threshold tuning.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores
    {
        get => field ?? [];
        init;
    }

    /// <summary>What the ONNX file takes and gives.</summary>
    public ModelSignature? Signature { get; init; }

    /// <summary>Scores on every split that has rows, by the exported ONNX model's semantics.</summary>
    public IReadOnlyList<Evaluation> Evaluations { get; init; } = [];

    /// <summary>Where it ended.</summary>
    public TrainingProgress? Progress { get; init; }

    /// <summary>Seconds of training, earlier attempts included.</summary>
    public double TrainingSeconds { get; init; }

    /// <summary>What people should know of the training, a sentence each: the plan's notes, then what the engine met, as rows that it left out.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The findings of the leakage and sanity checks; null if they did not run.</summary>
    public IReadOnlyList<TrainingWarning>? Warnings { get; init; }

    /// <summary>The seconds spent on the outputs of frozen encoders, before training.</summary>
    public double EmbeddingSeconds { get; init; }
}
