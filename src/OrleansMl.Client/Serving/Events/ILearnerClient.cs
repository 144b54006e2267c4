using System.Text.Json;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Serving.Events;

/// <summary>The interface of <see cref="LearnerClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface ILearnerClient
{
    /// <inheritdoc cref="LearnerClient.PutAsync"/>
    Task<ConsumerGroupSnapshot> PutAsync(
        LearnerSpec spec,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LearnerClient.GetAsync"/>
    Task<LearnerSnapshot> GetAsync(int top = 0, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="LearnerClient.GetKeyAsync"/>
    Task<KeySnapshot> GetKeyAsync(string key, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="LearnerClient.LearnAsync"/>
    Task<LearnResult> LearnAsync(
        string key,
        JsonElement row,
        string? id = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LearnerClient.PredictAsync"/>
    Task<KeyPredictions> PredictAsync(
        string key,
        IReadOnlyList<JsonElement> rows,
        bool explain = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LearnerClient.ResetAsync"/>
    Task ResetAsync(string key, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="LearnerClient.CheckAsync"/>
    Task<ChangePreview> CheckAsync(LearnerSpec spec, CancellationToken cancellationToken = default);
}
