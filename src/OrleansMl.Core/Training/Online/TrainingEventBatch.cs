namespace OrleansMl.Core.Training.Online;

/// <summary>Events, in their order.</summary>
/// <param name="Rows">JSON objects with the dataset's columns.</param>
/// <param name="Next">Where the next ones begin.</param>
/// <param name="Gone">Events between the position that was asked for and these that the topic keeps no longer.</param>
public sealed record TrainingEventBatch(IReadOnlyList<string> Rows, string Next, long Gone = 0);
