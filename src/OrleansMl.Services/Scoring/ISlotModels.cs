using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving.Prediction;

namespace OrleansMl.Services.Scoring;

/// <summary>Model versions that are loaded in the worker of a task's compute slot. Disposal ends the worker's job.</summary>
public interface ISlotModels : IVersionPredictor, IAsyncDisposable
{
    /// <summary>The slot's id.</summary>
    string Slot { get; }

    /// <summary>The number of concurrent calls that keeps the slot busy.</summary>
    int Concurrency { get; }

    /// <summary>Sentences about why a model does not use the slot's GPU.</summary>
    IReadOnlyList<string> Warnings { get; }

    /// <summary>Returns whether the slot runs a version.</summary>
    bool Contains(ModelVersionId version);
}
