namespace OrleansMl.Core.Training.Online;

/// <summary>An ordered batch of events.</summary>
/// <param name="Rows">JSON objects with the dataset's columns.</param>
/// <param name="Next">The position of the next batch.</param>
/// <param name="Gone">The number of events after the requested position that the topic no longer retains.</param>
public sealed record TrainingEventBatch(IReadOnlyList<string> Rows, string Next, long Gone = 0);
