using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>Worker to silo: the reply to a <see cref="BatchRequested"/>.</summary>
/// <param name="Path">The request's file.</param>
/// <param name="Rejection">Why the model rejected the batch's values; null if the file holds the outputs.</param>
/// <param name="Warning">A sentence about why the model does not use the slot's GPU, if so.</param>
public sealed record BatchScored(string Path, string? Rejection, string? Warning) : JobMessage;
