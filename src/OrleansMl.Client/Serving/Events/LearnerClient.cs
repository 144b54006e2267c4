using System.Text.Json;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Serving.Events;

/// <summary>A client for one learner of a topic. To pause, reposition or delete it, use the consumer group of the same name.</summary>
public sealed class LearnerClient : ILearnerClient
{
    private readonly GatewayTransport _transport;
    private readonly string _topic;
    private readonly string _name;

    internal LearnerClient(GatewayTransport transport, string topic, string name)
    {
        _transport = transport;
        _topic = topic;
        _name = name;
    }

    private GatewayPath Path => _transport.At("api/v1/topics").Add(_topic, "learners", _name);

    /// <summary>Creates the learner or replaces its settings, and creates its topics if necessary.</summary>
    /// <exception cref="OrleansMlException">A setting is invalid, the name is taken, or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> PutAsync(
        LearnerSpec spec,
        CancellationToken cancellationToken = default
    ) => Path.PutAsync<ConsumerGroupSnapshot>(GatewayContent.Json(spec), cancellationToken);

    /// <summary>Returns what <see cref="PutAsync"/> would do to the learner's keys, and changes nothing.</summary>
    /// <exception cref="OrleansMlException">A setting is invalid, or the cluster did not respond.</exception>
    public Task<ChangePreview> CheckAsync(
        LearnerSpec spec,
        CancellationToken cancellationToken = default
    ) => Path.Add("check").PostAsync<ChangePreview>(GatewayContent.Json(spec), cancellationToken);

    /// <summary>Gets the learner's state, with up to <paramref name="top"/> keys (0 to 100).</summary>
    /// <exception cref="OrleansMlException">The learner does not exist, or the cluster did not respond.</exception>
    public Task<LearnerSnapshot> GetAsync(
        int top = 0,
        CancellationToken cancellationToken = default
    ) => Path.With("top", top).GetAsync<LearnerSnapshot>(cancellationToken);

    /// <summary>Gets one key's state and recent events.</summary>
    /// <exception cref="OrleansMlException">The learner does not exist, or the cluster did not respond.</exception>
    public Task<KeySnapshot> GetKeyAsync(
        string key,
        CancellationToken cancellationToken = default
    ) => Path.Add("keys").With("key", key).GetAsync<KeySnapshot>(cancellationToken);

    /// <summary>Stores an event, and returns once its key has learned it. An event with a known ID is not learned again.</summary>
    /// <exception cref="OrleansMlException">The row does not fit the learner, or the cluster did not respond.</exception>
    public Task<LearnResult> LearnAsync(
        string key,
        JsonElement row,
        string? id = null,
        CancellationToken cancellationToken = default
    ) =>
        Path.Add("learn")
            .PostAsync<LearnResult>(
                GatewayContent.Json(new KeyRequest(key) { Data = row, Id = id ?? NewId() }),
                cancellationToken
            );

    /// <summary>Predicts 1 to 1,000 rows for a key, optionally with their explanations.</summary>
    /// <exception cref="OrleansMlException">A row does not fit the learner, or the cluster did not respond.</exception>
    public Task<KeyPredictions> PredictAsync(
        string key,
        IReadOnlyList<JsonElement> rows,
        bool explain = false,
        CancellationToken cancellationToken = default
    ) =>
        Path.Add("predict")
            .PostAsync<KeyPredictions>(
                GatewayContent.Json(new KeyRequest(key) { Instances = rows, Explain = explain }),
                cancellationToken
            );

    /// <summary>Makes a key forget its events, in all learners of the topic.</summary>
    /// <exception cref="OrleansMlException">The learner does not exist, or the cluster did not respond.</exception>
    public async Task ResetAsync(string key, CancellationToken cancellationToken = default) =>
        await Path.Add("reset")
            .PostAsync(
                GatewayContent.Json(new KeyRequest(key) { Id = NewId() }),
                cancellationToken
            );

    private string NewId() => CommandId.New(_transport.Options.TimeProvider);
}
