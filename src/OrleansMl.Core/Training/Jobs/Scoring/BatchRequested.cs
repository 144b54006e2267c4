using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>Silo to worker: a batch to score.</summary>
/// <param name="Path">The tensor file with its inputs, which the worker overwrites with the outputs.</param>
public sealed record BatchRequested(ModelVersionId Model, string Path) : JobMessage;
