using OrleansMl.Client.Rows;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Client.Typed;

/// <inheritdoc cref="ITopic{TRow}"/>
internal sealed class Topic<TRow>(IClusterCalls cluster, string name) : ITopic<TRow>
{
    private readonly List<RowMember> _columns = RowType.ColumnsOf(typeof(TRow));

    public string Name => name;

    /// <summary>Whether publishing creates a missing topic. A registered recommender gets events before its first training has done that.</summary>
    public bool IsCreatedOnDemand { get; init; }

    public async Task CreateAsync(
        TopicSpec? settings = null,
        CancellationToken cancellationToken = default
    )
    {
        if (settings is not null || await cluster.FindTopicAsync(name, cancellationToken) is null)
            await cluster.PutTopicAsync(name, settings ?? TopicSpec.Default, cancellationToken);
    }

    public Task PublishAsync(
        TRow row,
        string? id = null,
        string? key = null,
        CancellationToken cancellationToken = default
    ) =>
        PublishAsync(
            new EventMessage
            {
                Id = id ?? CommandId.New(TimeProvider.System),
                Key = key,
                Data = RowType.Write(row, _columns),
            },
            cancellationToken
        );

    private async Task PublishAsync(EventMessage message, CancellationToken cancellationToken)
    {
        try
        {
            await cluster.PublishAsync(name, [message], cancellationToken);
        }
        catch (OrleansMlException error)
            when (IsCreatedOnDemand && error.Code == OrleansMlErrorCodes.NotFound)
        {
            await CreateAsync(settings: null, cancellationToken);
            await cluster.PublishAsync(name, [message], cancellationToken);
        }
    }
}
