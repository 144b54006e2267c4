using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Services.Scoring;

/// <summary>The rows between two checkpoints of a job.</summary>
/// <param name="Recorded">What an earlier attempt recorded for them. They are then not scored again.</param>
public sealed record ScoringChunk(FileRange Rows, JobChunk? Recorded);
