using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Monitoring;

/// <summary>Rows of one model that become one shard.</summary>
internal sealed record PayloadPart(
    string Model,
    PayloadPolicy Policy,
    PayloadTable Table,
    DateTimeOffset Began
)
{
    public string Dataset => Policy.Dataset ?? ResourceUses.RequestLogOf(Model);
}
