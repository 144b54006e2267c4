using Microsoft.Extensions.Logging;
using OrleansMl.Core.Federated;

namespace OrleansMl.Services.Federated.Selection;

/// <summary>Tells the directory what a job has open, beside the job's other calls: a directory that is away holds no round up. One call at a time, so that the last word stays the last.</summary>
internal sealed partial class OfferPublisher(
    IFederatedDirectoryGrain directory,
    string job,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private RoundOffer? _offer;
    private bool _changed;
    private bool _told = true;
    private DateTimeOffset _toldAt;
    private Task _telling = Task.CompletedTask;

    /// <summary>Devices that got the open round's task, as far as silos have told.</summary>
    public int Selected { get; private set; }

    /// <summary>Whether something is offered.</summary>
    public bool IsOpen => _offer is not null;

    /// <summary>Whether the directory knows that nothing is open.</summary>
    public bool IsWithdrawn => _offer is null && _told;

    /// <summary>Publishes an offer, or null: nothing is open.</summary>
    public void Publish(RoundOffer? offer)
    {
        if (offer?.Round.Round != _offer?.Round.Round && offer is not null)
            Selected = 0;
        _offer = offer;
        _changed = true;
        _told = false;
        Begin();
    }

    /// <summary>Repeats what is due: offers every two seconds, and whatever failed.</summary>
    public void Repeat()
    {
        if (!_told || (_offer is not null && time.GetUtcNow() - _toldAt >= Period))
        {
            _changed = true;
            Begin();
        }
    }

    private void Begin()
    {
        if (_telling.IsCompleted)
            _telling = PushOffersAsync();
    }

    private async Task PushOffersAsync()
    {
        while (_changed)
        {
            _changed = false;
            var offer = _offer;
            try
            {
                var selected = await directory.PublishAsync(job, offer, CancellationToken.None);
                if (ReferenceEquals(offer, _offer))
                {
                    _told = true;
                    _toldAt = time.GetUtcNow();
                }
                if (offer is not null && offer.Round.Round == _offer?.Round.Round)
                    Selected = Math.Max(Selected, selected);
            }
            catch (Exception error)
            {
                LogFailed(logger, error, job);
                return;
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The open round of federated job {Job} could not be published; will retry."
    )]
    private static partial void LogFailed(ILogger logger, Exception error, string job);
}
