using System.Buffers.Text;
using System.Security.Cryptography;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Federated;

/// <summary>
/// A device that takes part in federated training. The session requests work, calls your delegate to train, and sends the weight update.
/// It sends no examples, but an update without secure aggregation can reveal them. A device session is not thread-safe.
/// </summary>
/// <example>
/// <code>
/// using var client = new OrleansMlClient("https://models.example.org");
/// var session = await client.Federated.OpenDeviceAsync(new() { Store = new FileDeviceStore(folder) });
/// await session.RunAsync(new ManagedTraining(examples).TrainAsync, cancellationToken);
/// </code>
/// </example>
public sealed class DeviceSession
{
    /// <summary>
    /// The name of the store entry that holds the device's secret. The secret consists of 32 random bytes. Anyone who has the secret can
    /// act as the device.
    /// </summary>
    public const string SecretEntry = "secret";

    private const int SecretBytes = 32;

    private static readonly IReadOnlyList<string> Capabilities =
    [
        "int8",
        "int4",
        "top_k",
        "random_mask",
        "control",
        "noise",
        "clusters",
        .. X25519Agreement.IsAvailable ? (string[])["secure"] : [],
    ];

    private readonly DeviceSessionOptions _options;
    private readonly DeviceConnection _connection;
    private readonly DeviceMemory _memory;
    private readonly WeightsDownload _weights;
    private readonly UpdateDelivery _delivery;

    private DeviceSession(
        DeviceSessionOptions options,
        DeviceConnection connection,
        IReadOnlyList<DeviceTarget>? targets = null
    )
    {
        _options = options;
        _connection = connection;
        _memory = new DeviceMemory(options.Store) { Targets = targets };
        _weights = new WeightsDownload(connection, options.KeepWeights ? _memory : null);
        _delivery = new UpdateDelivery(connection, options);
    }

    /// <summary>The number that identifies the device in the cluster.</summary>
    public long Device => _connection.Number;

    internal DeviceConnection Connection => _connection;

    /// <summary>Registers the device, or resumes as the device whose secret is in the store.</summary>
    internal static async Task<DeviceSession> OpenAsync(
        GatewayTransport transport,
        DeviceSessionOptions options,
        CancellationToken cancellationToken
    )
    {
        if (
            options.LongPollTimeout < TimeSpan.Zero
            || options.LongPollTimeout > TimeSpan.FromMinutes(1)
        )
            throw new ArgumentOutOfRangeException(
                nameof(options),
                options.LongPollTimeout,
                $"{nameof(options.LongPollTimeout)} must be 0 to 60 s."
            );
        var secret = await options.Store.ReadAsync(SecretEntry, cancellationToken);
        var isNew = secret?.Length != SecretBytes;
        if (isNew)
        {
            secret = RandomNumberGenerator.GetBytes(SecretBytes);
            // Persist the secret before use, so the device cannot lose one that the cluster has registered.
            await options.Store.WriteAsync(SecretEntry, secret, cancellationToken);
        }
        var connection = new DeviceConnection(
            transport,
            new DeviceRegistration
            {
                Secret = Base64Url.EncodeToString(secret),
                Labels = options.Labels,
                Attestation = options.Attestation,
            }
        );

        try
        {
            await connection.RegisterAsync(
                options.EnrolmentToken,
                options.Rejoins,
                cancellationToken
            );
        }
        catch (OrleansMlException error) when (!isNew && error.Reason == "enrolment_expired")
        {
            // An enrolled device outlives the token that came with its app.
            await connection.RegisterAsync(
                enrolmentToken: null,
                options.Rejoins,
                cancellationToken
            );
        }
        return new DeviceSession(options, connection);
    }

    /// <summary>Acts as a device that the cluster simulates. Such a device has no secret, so it cannot renew its token.</summary>
    internal static DeviceSession Attach(
        GatewayTransport transport,
        DeviceRegistered device,
        IDeviceStore store
    ) =>
        new(
            new DeviceSessionOptions { Store = store, KeepWeights = false },
            new DeviceConnection(transport, new DeviceRegistration { Secret = "" }, device)
        );

    /// <summary>Asks the cluster for work once. If there is work, the device trains and sends its weight update.</summary>
    /// <param name="training">The delegate that trains on the device's examples.</param>
    /// <param name="cancellationToken">Cancels the operation, but an update that was already sent may still be included in the round.</param>
    /// <exception cref="OrleansMlException">The cluster can't be reached, or rejects the device.</exception>
    public async Task<RoundOutcome> TakePartAsync(
        LocalTraining training,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(training);
        return await TakePartAsync(
            new CheckInRequest
            {
                WaitSeconds = (int)Math.Ceiling(_options.LongPollTimeout.TotalSeconds),
            },
            task => _weights.GetAsync(task.Task!, task.Job!, task.Base!, cancellationToken),
            training,
            cancellationToken
        );
    }

    /// <summary>Returns a session on the same connection that takes part in one job, and keeps its updates in a journal.</summary>
    internal DeviceSession ForJob(string job, IReadOnlyList<DeviceTarget>? targets = null) =>
        new(
            _options with
            {
                Job = job,
                Journal = new RoundJournal(_options.Store, job),
            },
            _connection,
            targets
        );

    /// <summary>Reports why the device takes no task. Returns how long to wait.</summary>
    internal async Task<TimeSpan> DeclineAsync(
        DeviceDecline reason,
        CancellationToken cancellationToken
    )
    {
        var request = new CheckInRequest { Capabilities = ["measure_only"], Declined = reason };
        var outcome = await CheckInAsync(
            request,
            _ => Task.FromResult(new RoundOutcome { RetryAfter = DeviceWaits.DrawPause() }),
            cancellationToken
        );
        return outcome.RetryAfter;
    }

    /// <summary>Finishes the round in the journal. Returns null if there is none.</summary>
    internal async Task<RoundOutcome?> ResumeAsync(CancellationToken cancellationToken) =>
        _options.Journal is { } journal && await journal.ReadAsync(cancellationToken) is { } update
            ? await _delivery.SendAsync(update, cancellationToken)
            : null;

    /// <summary>Takes part with the caller's limits and source of weights.</summary>
    internal Task<RoundOutcome> TakePartAsync(
        CheckInRequest request,
        Func<CheckInResponse, Task<byte[]>> getWeights,
        LocalTraining training,
        CancellationToken cancellationToken
    ) =>
        CheckInAsync(
            request,
            task => RunTaskAsync(task, getWeights, training, cancellationToken),
            cancellationToken
        );

    /// <summary>Takes part in a statistics round.</summary>
    /// <param name="count">Returns the sums of the device's examples.</param>
    internal Task<RoundOutcome> CountAsync(
        CheckInRequest request,
        Func<DeviceMeasurement, float[]> count,
        CancellationToken cancellationToken
    ) =>
        CheckInAsync(
            request with
            {
                Capabilities = ["statistics", "measure_only"],
            },
            task =>
                _delivery.SendAsync(
                    MeasurementWork.Finish(task, count(task.Plan!.Measure!)),
                    cancellationToken
                ),
            cancellationToken
        );

    private async Task<RoundOutcome> CheckInAsync(
        CheckInRequest request,
        Func<CheckInResponse, Task<RoundOutcome>> run,
        CancellationToken cancellationToken
    )
    {
        List<string> capabilities =
        [
            .. Capabilities,
            .. _options.Capabilities,
            .. request.Capabilities,
        ];
        if (_options.Identity is not null)
            capabilities.Add("secure_active");
        if (_options.RunsGraphs)
            capabilities.Add("graph");

        var response = await _connection.CheckInAsync(
            request with
            {
                Job = _options.Job,
                Capabilities = capabilities,
            },
            cancellationToken
        );
        if (response is not { Task: not null, Plan: not null, Base: not null })
            return new RoundOutcome
            {
                Reason = X25519Agreement.IsAvailable
                    ? response.Reason
                    : $"{response.Reason} Rounds with secure aggregation need the package OrleansMl.Devices.",
                RetryAfter = response.RetryAfterSeconds is { } seconds
                    ? TimeSpan.FromSeconds(seconds)
                    : DeviceWaits.DrawPause(),
            };

        return await run(response);
    }

    /// <summary>Trains for a task that the device has been given, and sends the update.</summary>
    internal async Task<RoundOutcome> RunTaskAsync(
        CheckInResponse response,
        Func<CheckInResponse, Task<byte[]>> getWeights,
        LocalTraining training,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (response.Plan!.Measure is { Columns: not null })
                return await _delivery.SendAsync(
                    await MeasurementWork.CountAsync(response, training, cancellationToken),
                    cancellationToken
                );

            var work = await RoundWeights.BeginAsync(
                response,
                response.Plan!,
                await getWeights(response),
                _memory,
                response.Device ?? Device,
                cancellationToken
            );
            if (response.Plan!.Measure?.Scoring?.Compared is { } compared)
                work.Task.Compared = await MeasurementWork.DownloadAsync(
                    _connection,
                    work.Task,
                    compared,
                    cancellationToken
                );

            var result = await training(work.Task, cancellationToken);
            return await _delivery.SendAsync(
                result.Sums is { } sums
                    ? MeasurementWork.Finish(response, sums, result.Skipped)
                    : work.Finish(response, result),
                cancellationToken
            );
        }
        catch (Exception error)
            when (UpdateDelivery.AsRejection(error, response.Job) is { } outcome)
        {
            return outcome;
        }
    }

    /// <summary>
    /// Takes part in training rounds until cancelled. The device repeatedly checks in to ask for work, and the cluster tells it how long to
    /// wait between check-ins.
    /// </summary>
    /// <param name="training">The delegate that trains on the device's examples.</param>
    /// <param name="onRound">Receives the outcome of each check-in.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="OrleansMlException">The cluster rejects the device. If the cluster is unreachable, the method retries instead of throwing.</exception>
    public async Task RunAsync(
        LocalTraining training,
        Action<RoundOutcome>? onRound = null,
        CancellationToken cancellationToken = default
    )
    {
        while (true)
        {
            RoundOutcome outcome;
            try
            {
                outcome = await TakePartAsync(training, cancellationToken);
            }
            catch (OrleansMlException e) when (IsTemporary(e))
            {
                outcome = new RoundOutcome
                {
                    Reason = e.Message,
                    RetryAfter = DeviceWaits.Jittered(e.RetryAfter ?? DeviceWaits.Pause),
                };
            }
            onRound?.Invoke(outcome);
            if (outcome.RetryAfter > TimeSpan.Zero)
                await Task.Delay(outcome.RetryAfter, _connection.Time, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Whether the cluster is unreachable or busy, so that the same request may succeed later.</summary>
    internal static bool IsTemporary(Exception error) =>
        error is OrleansMlException e
        && (e.Status is not { } status || GatewayFailure.IsTransient(status) || (int)status >= 500);
}
