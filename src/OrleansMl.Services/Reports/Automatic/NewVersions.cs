using System.Threading.Channels;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Reports.Automatic;

/// <summary>Hands this silo's newly registered versions to <see cref="AutomaticReports"/>, without making the registration wait.</summary>
internal sealed class NewVersions
{
    private readonly Channel<ModelVersionId> _versions = Channel.CreateBounded<ModelVersionId>(
        new BoundedChannelOptions(1_000) { FullMode = BoundedChannelFullMode.DropOldest }
    );

    public ChannelReader<ModelVersionId> Reader => _versions.Reader;

    public void Add(ModelVersionId version) => _versions.Writer.TryWrite(version);
}
