using Microsoft.Extensions.Logging;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Selection;

/// <summary>
/// Publishes a job's open round in the background, so that an unavailable directory does not block rounds. Sends one call at a time to preserve
/// ordering.
/// </summary>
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
    private bool _isPublished = true;
    private DateTimeOffset _publishedAt;
    private Task _publishTask = Task.CompletedTask;

    /// <summary>The number of devices assigned the open round's task, as reported by silos.</summary>
    public int Selected { get; private set; }

    public bool IsOpen => _offer is not null;

    /// <summary>Whether the directory knows that nothing is open.</summary>
    public bool IsWithdrawn => _offer is null && _isPublished;

    /// <summary>Publishes an offer, or null to withdraw it.</summary>
    public void Publish(RoundOffer? offer)
    {
        if (offer?.Round.Round != _offer?.Round.Round && offer is not null)
            Selected = 0;
        _offer = offer;
        _changed = true;
        _isPublished = false;
        Begin();
    }

    /// <summary>Republishes open offers every two seconds and retries failed calls.</summary>
    public void Repeat()
    {
        if (!_isPublished || (_offer is not null && time.GetUtcNow() - _publishedAt >= Period))
        {
            _changed = true;
            Begin();
        }
    }

    private void Begin()
    {
        if (_publishTask.IsCompleted)
            _publishTask = PushOffersAsync();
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
                    _isPublished = true;
                    _publishedAt = time.GetUtcNow();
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
