using System.Threading.Channels;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Grains.Training;

/// <summary>Broadcasts a run's events to its watchers. A slow watcher may miss intermediate events, but never the latest.</summary>
internal sealed class RunWatchers(int limit, int buffer)
{
    private readonly List<Channel<TrainingEvent>> _channels = [];

    public bool Any => _channels.Count > 0;

    /// <exception cref="OverloadedException">The watcher limit is reached.</exception>
    public Channel<TrainingEvent> Add()
    {
        if (_channels.Count >= limit)
            throw new OverloadedException(
                $"The run has reached its limit of {_channels.Count} watchers; try again later or poll its status."
            );

        var channel = Channel.CreateBounded<TrainingEvent>(
            new BoundedChannelOptions(buffer) { FullMode = BoundedChannelFullMode.DropOldest }
        );
        _channels.Add(channel);
        return channel;
    }

    public void Remove(Channel<TrainingEvent> channel) => _channels.Remove(channel);

    public void Publish(TrainingEvent next)
    {
        // A full channel drops its oldest event, so TryWrite never fails for lack of space.
        foreach (var channel in _channels)
            channel.Writer.TryWrite(next);
    }

    /// <summary>Closes all streams. Watchers receive their buffered events, then completion or the error.</summary>
    public void Complete(Exception? error)
    {
        foreach (var channel in _channels)
            channel.Writer.TryComplete(error);
    }
}
