using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Models;

namespace OrleansMl.Devices;

/// <summary>
/// Trains a federated model on this device's examples, and predicts with it locally. The cluster sends the model and its
/// preprocessing, so the app needs no model code. All work runs in the background, and the app may predict while the device trains.
/// Given a model and alias, the device predicts with the alias's version, and finds the model's current job.
/// </summary>
/// <example>
/// <code>
/// using var device = new Device("https://models.example.org", "intents", folder);
/// device.Examples = [new Example { ["text"] = "Where is my card?", ["intent"] = "card_arrival" }];
/// await device.RunAsync();
/// </code>
/// </example>
public sealed class Device : IDisposable
{
    // Few retries suffice, because the next call resumes the round.
    private const int Retries = 2;

    private static readonly TimeSpan DefaultLongPoll = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ShortPause = TimeSpan.FromSeconds(2);

    private readonly string _name;
    private readonly DeviceOptions _options;
    private readonly GatewayTransport _transport;
    private readonly DeviceFolder _folder;
    private readonly Enrolment _enrolment;
    private readonly AliasVersion? _alias;
    private readonly LocalModel _model;
    private readonly CurrentJob _job;
    private readonly BackgroundCalls _calls;
    private int _failures;

    /// <summary>Opens a device without using the network.</summary>
    /// <param name="url">A gateway's address, or several separated by commas.</param>
    /// <param name="job">A model and alias, such as <c>push@champion</c>, or the name of a job.</param>
    /// <param name="folder">A folder in the app's private storage for the device's secret, model and state. It serves one job at a time.</param>
    /// <param name="options">The optional settings.</param>
    public Device(string url, string job, string folder, DeviceOptions? options = null)
        : this(
            (url ?? throw new ArgumentNullException(nameof(url))).Split(
                ',',
                StringSplitOptions.TrimEntries
            ),
            job,
            folder,
            options
        ) { }

    /// <summary>Opens a device that fails over between gateways, without using the network.</summary>
    /// <param name="urls">The addresses of one cluster's gateways.</param>
    /// <param name="job">A model and alias, such as <c>push@champion</c>, or the name of a job.</param>
    /// <param name="folder">A folder in the app's private storage for the device's secret, model and state. It serves one job at a time.</param>
    /// <param name="options">The optional settings.</param>
    public Device(
        IReadOnlyList<string> urls,
        string job,
        string folder,
        DeviceOptions? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(urls);
        ArgumentException.ThrowIfNullOrEmpty(job);
        _options = options ?? new DeviceOptions();
        if (_options.FindError() is { } error)
            throw new ArgumentOutOfRangeException(nameof(options), error);
        if (!DeviceConnection.IsAlias(job) && _options is not { BundledModel: null, Columns: null })
            throw new ArgumentException(
                $"BundledModel and Columns need a name such as 'push@champion', got '{job}'.",
                nameof(job)
            );

        ArgumentException.ThrowIfNullOrEmpty(folder);
        _name = job;
        _folder = new DeviceFolder(folder);
        _transport = new GatewayTransport(
            new OrleansMlClientOptions
            {
                Endpoints = [.. urls.Select(url => new Uri(url, UriKind.RelativeOrAbsolute))],
                MaxRetries = urls.Count + Retries,
                MaxResponseBytes = int.MaxValue,
                MessageHandler = _options.MessageHandler,
                TimeProvider = _options.TimeProvider,
            }
        );
        _enrolment = new Enrolment(_transport, _folder, _options);
        _alias = DeviceConnection.IsAlias(job) ? new AliasVersion(job, _folder, _options) : null;
        _model = new LocalModel(
            _alias ?? (IStoredModel)new JobModel(job, _folder),
            _folder,
            _options.Threads
        );
        _job = new CurrentJob(job, _alias, _folder, _options);
        _calls = new BackgroundCalls([_job, _model, _transport, _enrolment, _folder]);
    }

    /// <summary>
    /// The training examples, of which the device sends only an update; see <see cref="Example"/>. They are read by index, so the collection may load
    /// them lazily. To change them during a round, assign a new collection; the next round uses it. Examples that do not fit the
    /// model are skipped, and counted in <see cref="RoundOutcome.Skipped"/>.
    /// </summary>
    public IReadOnlyList<IReadOnlyDictionary<string, object?>> Examples
    {
        get;
        set => field = value ?? throw new ArgumentNullException(nameof(value));
    } = [];

    /// <summary>
    /// The examples on which the device evaluates the model in jobs with <c>evaluation.source: devices</c>. They have the same columns as
    /// <see cref="Examples"/>, and must not be among them. A device without any skips evaluation rounds.
    /// </summary>
    public IReadOnlyList<IReadOnlyDictionary<string, object?>> HeldOutExamples
    {
        get;
        set => field = value ?? throw new ArgumentNullException(nameof(value));
    } = [];

    /// <summary>Where the device trains, and why it does not use the provider of <see cref="DeviceOptions.AppendProvider"/>.</summary>
    public ProviderStatus Provider => _job.ProviderStatus;

    /// <summary>Enrols the device and returns its number. The other methods enrol when they need to.</summary>
    /// <exception cref="OrleansMlException">The cluster is unreachable, or rejects the device.</exception>
    public Task<long> EnrolAsync(CancellationToken cancellationToken = default) =>
        UnlessForgottenAsync(
            async token => (await _enrolment.ConnectAsync(token)).Device,
            cancellationToken
        );

    /// <summary>Enrols a device that was forgotten, and returns its number. Call it only if the user asks for that.</summary>
    /// <exception cref="OrleansMlException">The cluster is unreachable, or rejects the device.</exception>
    public Task<long> EnrolAgainAsync(CancellationToken cancellationToken = default) =>
        _calls.RunAsync(_enrolment.RejoinAsync, cancellationToken);

    /// <summary>Makes the cluster forget this device, and erases its state. It then stays out until <see cref="EnrolAgainAsync"/>.</summary>
    /// <returns>A warning if a round in progress can no longer leave out the device's update; otherwise null.</returns>
    /// <exception cref="OrleansMlException">The cluster is unreachable. Nothing was erased.</exception>
    public Task<string?> ForgetAsync(CancellationToken cancellationToken = default) =>
        _calls.RunAsync(_enrolment.ForgetAsync, cancellationToken);

    /// <summary>Returns the version that predicts, and whether the device was forgotten, without using the network.</summary>
    /// <exception cref="InvalidDataException">The bundled model is damaged, or is another model.</exception>
    public Task<DeviceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        _calls.RunAsync(
            async token => new DeviceStatus
            {
                Version = _alias is null ? null : (await _alias.FindAsync(token))?.Version,
                Reason = _alias is null
                    ? null
                    : await _folder.ReadTextAsync(DeviceFolder.ReasonEntry, token),
                Forgotten = _folder.IsForgotten,
            },
            cancellationToken
        );

    /// <summary>
    /// Finishes an interrupted round, or checks in once and trains for at most one round. Being offline, paused or unable to run the job
    /// is an outcome with a <see cref="RoundOutcome.Reason"/>, not an exception.
    /// </summary>
    /// <param name="cancellationToken">Stops the work, even within a training step.</param>
    /// <exception cref="InvalidInputException">The training graph fails on the examples.</exception>
    /// <exception cref="InvalidOperationException">Another call or process is already taking part from the same folder.</exception>
    /// <exception cref="OrleansMlException">The cluster rejects the device.</exception>
    public Task<RoundOutcome> TakePartAsync(CancellationToken cancellationToken = default) =>
        ExclusivelyAsync(token => AttemptAsync(TimeSpan.Zero, token), cancellationToken);

    /// <summary>Takes part until the named job has ended, and downloads its final model. With an alias, it continues from job to job.</summary>
    /// <param name="onOutcome">Receives the outcome of each check-in, on a background thread.</param>
    /// <param name="cancellationToken">Stops the work, even within a training step.</param>
    /// <exception cref="InvalidInputException">The training graph fails on the examples.</exception>
    /// <exception cref="InvalidOperationException">Another call or process is already taking part from the same folder.</exception>
    /// <exception cref="OrleansMlException">The cluster rejects the device.</exception>
    public Task RunAsync(
        Action<RoundOutcome>? onOutcome = null,
        CancellationToken cancellationToken = default
    ) => ExclusivelyAsync(token => RepeatAsync(onOutcome, token), cancellationToken);

    /// <summary>
    /// Downloads the alias's version or the job's current model, regardless of <see cref="DeviceOptions.MayTrain"/>. If the device keeps an
    /// earlier version, <see cref="GetStatusAsync"/> says why.
    /// </summary>
    /// <exception cref="OrleansMlException">The cluster is unreachable, or has no model of this job for the device.</exception>
    /// <exception cref="NotSupportedException">The job has no graph that this library can read.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken = default) =>
        UnlessForgottenAsync<object>(
            async token =>
            {
                var session = await _enrolment.ConnectAsync(token);
                var interruption = new Interruption(token);
                if (_alias is not null)
                    return await _alias.RefreshAsync(session, Examples, interruption);

                var downloads = new JobDownloads(session, _name, _folder.Cache, interruption);
                var current = await downloads.GetModelAsync();
                await new JobModel(_name, _folder).DownloadAsync(
                    downloads,
                    current,
                    needsLatest: true,
                    token
                );
                return current;
            },
            cancellationToken
        );

    /// <summary>Fits only the personal weights to <see cref="Examples"/>, from their current values, without using the network.</summary>
    /// <param name="options">The settings of the gradient descent.</param>
    /// <param name="cancellationToken">Stops the work, which then changes nothing.</param>
    /// <exception cref="InvalidInputException">No example fits the model.</exception>
    /// <exception cref="InvalidOperationException">The device has no model, or the model has no personal weights.</exception>
    /// <exception cref="OrleansMlException">The device was forgotten.</exception>
    public Task<Personalization> PersonalizeAsync(
        PersonalizationOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        options ??= new PersonalizationOptions();
        if (
            options
            is not { Epochs: > 0, Batch: >= 0, LearningRate: > 0 and < double.PositiveInfinity }
        )
            throw new ArgumentOutOfRangeException(
                nameof(options),
                $"Expected Epochs > 0, LearningRate > 0 and Batch >= 0, got {options}."
            );

        return UnlessForgottenAsync(
            token => _model.PersonalizeAsync(Examples, options, token),
            cancellationToken
        );
    }

    /// <summary>
    /// Predicts with the last downloaded model and this device's personal weights, without using the network. In a job with several
    /// models, it uses the one that the device last trained, or the first one until then.
    /// </summary>
    /// <param name="examples">The examples. They need no target column.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <exception cref="InvalidInputException">An example does not fit the model.</exception>
    /// <exception cref="InvalidOperationException">The device has not downloaded the model yet.</exception>
    public Task<IReadOnlyList<LocalPrediction>> PredictAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(examples);
        return _calls.RunAsync(token => _model.PredictAsync(examples, token), cancellationToken);
    }

    /// <summary>Cancels the calls in progress, and frees the model once they have stopped.</summary>
    public void Dispose() => _calls.Dispose();

    private Task<RoundOutcome> ExclusivelyAsync(
        Func<CancellationToken, Task<RoundOutcome>> work,
        CancellationToken cancellationToken
    ) =>
        _calls.RunAsync(
            async token =>
            {
                await using var _ = _folder.Lock();
                try
                {
                    return await work(token);
                }
                finally
                {
                    _job.Unload();
                }
            },
            cancellationToken
        );

    private Task<T> UnlessForgottenAsync<T>(
        Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken
    ) => _calls.RunAsync(token => _enrolment.GuardAsync(() => call(token)), cancellationToken);

    private async Task<RoundOutcome> RepeatAsync(
        Action<RoundOutcome>? onOutcome,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var outcome = await AttemptAsync(DefaultLongPoll, cancellationToken);
            onOutcome?.Invoke(outcome);
            if (outcome.Ended)
                return outcome;

            if (outcome.RetryAfter >= DeviceWaits.Pause)
                _job.Unload();
            await _job.WaitAsync(_enrolment.Session, outcome, cancellationToken);
        }
    }

    private async Task<RoundOutcome> AttemptAsync(
        TimeSpan defaultWait,
        CancellationToken cancellationToken
    )
    {
        var interruption = new Interruption(_options.MayTrain, cancellationToken);
        try
        {
            var outcome = await _enrolment.GuardAsync(async () =>
            {
                interruption.Check();
                return await _job.TakePartAsync(
                    await _enrolment.ConnectAsync(cancellationToken),
                    new DeviceExamples(Examples, HeldOutExamples),
                    _options.LongPollTimeout ?? defaultWait,
                    interruption
                );
            });
            _failures = 0;
            return outcome;
        }
        catch (OrleansMlException error) when (DeviceErrors.IsForgotten(error))
        {
            return new RoundOutcome
            {
                Reason = error.Message,
                Forgotten = true,
                Ended = true,
            };
        }
        catch (OrleansMlException error)
            when (error.Code is OrleansMlErrorCodes.NotFound or UpdateRefusals.NotSelected)
        {
            // An app may ship before its model or job exists, and an operator may lift a block.
            return new RoundOutcome
            {
                Reason = error.Message,
                RetryAfter = DeviceWaits.Jittered(error.RetryAfter ?? DeviceWaits.Pause),
            };
        }
        catch (OrleansMlException error)
            when (error.Code is not DeviceErrors.Unauthorized && !DeviceErrors.IsFinal(error))
        {
            return new RoundOutcome
            {
                Reason = error.Message,
                RetryAfter = error.RetryAfter is { } wait ? DeviceWaits.Jittered(wait) : BackOff(),
            };
        }
        catch (OrleansMlException error)
            when (error.Code is DeviceErrors.Unauthorized && _enrolment.Session is not null)
        {
            // A restored cluster may not know the device, which must then enrol again.
            _enrolment.Session = null;
            return new RoundOutcome { Reason = error.Message, RetryAfter = BackOff() };
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            return new RoundOutcome { Reason = error.Message, RetryAfter = BackOff() };
        }
        catch (NotSupportedException error)
        {
            return new RoundOutcome
            {
                Reason = error.Message,
                RetryAfter = DeviceWaits.DrawPause(),
            };
        }
    }

    /// <summary>Doubles from 2 to 32 s, so that a brief outage does not cost the device its round.</summary>
    private TimeSpan BackOff() =>
        DeviceWaits.Jittered(ShortPause * (1 << Math.Min(_failures++, 4)));
}
