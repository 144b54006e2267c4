using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>A model version on this machine.</summary>
public sealed record ScoringModel(
    ModelVersionId Version,
    string OnnxPath,
    ModelSignature Signature
);
