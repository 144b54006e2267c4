using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using OrleansMl.Code.Processes;
using OrleansMl.Code.Running;
using OrleansMl.Contracts;

namespace OrleansMl.Code.Network;

/// <summary>
/// A network namespace that an attempt's workers on this silo share. It has no route to the outside: <c>relay.py</c> runs in it and passes
/// connections to the gateway, and packets for the task's other silos, to this object through Unix sockets.
/// </summary>
internal sealed class RestrictedNetwork(CodeSession session, TimeProvider time) : IDisposable
{
    private const string Program = "relay.py";
    private const string ReadyPrefix = "ready ";

    // The engine may have to pull a large image first.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromHours(1);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(10);

    private readonly List<SocketRelay> _relays = [];
    private readonly TaskCompletionSource<int> _ready = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private SupervisedProcess? _holder;
    private volatile string _lastOutput = "";
    private bool _isGuest;

    /// <summary>The name of the container that holds the namespace, or else the ID of the process that does.</summary>
    public string Holder { get; private set; } = "";

    /// <summary>Why the network no longer works; null while it does.</summary>
    public string? Failure =>
        _holder!.Exited.IsCompleted || _relays.Exists(relay => relay.Completion.IsCompleted)
            ? $"The restricted network of the environment '{session.Environment.Name}' failed. {_lastOutput}".TrimEnd()
            : null;

    private string Folder => session.Folders.Network;

    /// <summary>Creates the namespace, and waits until the gateway and the silo of rank 0 can be reached from it.</summary>
    /// <exception cref="UnavailableException">The namespace could not be created.</exception>
    public async Task StartAsync(
        CodeLaunch launch,
        string silo,
        Uri gateway,
        LauncherCommands launcher,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(Folder);

        // A gateway's host is an IP address or "localhost".
        var address = IPAddress.TryParse(gateway.DnsSafeHost, out var literal)
            ? literal
            : IPAddress.Loopback;
        _relays.Add(new SocketRelay(SocketAt("gateway"), new IPEndPoint(address, gateway.Port)));
        var job = new JsonObject
        {
            ["gateway_address"] = $"{address}",
            ["gateway_port"] = gateway.Port,
            ["tunnel"] = launch.GetSilos().Count > 1 ? OpenTunnel(launch, silo) : null,
        };
        await WriteFilesAsync(job, cancellationToken);

        var command = launcher.HoldNetwork(
            [session.Python, "-I", "-S", Path.Combine(Folder, Program)],
            needsTunnel: job["tunnel"] is not null
        );
        _holder = new SupervisedProcess(command, ReadOutputAsync);
        await Task.WhenAny(_ready.Task, _holder.Exited)
            .WaitAsync(StartTimeout, time, cancellationToken);
        if (_holder.Exited.IsCompleted)
        {
            await _holder.KillAsync(time);
            throw new UnavailableException(
                $"The restricted network of the environment '{session.Environment.Name}' could not be created: {_lastOutput}"
            );
        }

        Holder = command.Container ?? $"{await _ready.Task}";
    }

    /// <summary>Waits until other silos have received what this silo's workers sent before they exited. The silo of rank 0 outlives the others, so it need not wait.</summary>
    public async Task DrainAsync()
    {
        if (!_isGuest)
            return;

        _holder!.Terminate();
        await _holder
            .Exited.WaitAsync(DrainTimeout, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _holder?.Dispose();
        _relays.ForEach(relay => relay.Dispose());
    }

    private JsonObject OpenTunnel(CodeLaunch launch, string silo)
    {
        // The workers use this port only inside their namespace, so it is free on the machine.
        var hub = new IPEndPoint(IPAddress.Parse(launch.MasterAddress!), launch.MasterPort);
        var index = launch.GetSilos().IndexOf(silo);
        _isGuest = index > 0;
        _relays.Add(
            _isGuest
                ? new SocketRelay(SocketAt("tunnel"), hub)
                : new SocketRelay(hub, SocketAt("tunnel"))
        );
        return new JsonObject
        {
            ["interface"] = RankNetwork.TunnelInterface,
            ["address"] = $"{RankNetwork.GetTunnelAddress(index)}/16",
            ["is_hub"] = !_isGuest,
            ["hub"] = $"{hub}",
            // The tunnel is not encrypted, so it must not reveal the token.
            ["secret"] = Convert.ToHexString(
                HMACSHA256.HashData(Encoding.UTF8.GetBytes(launch.Token), "tunnel"u8)
            ),
        };
    }

    private async Task WriteFilesAsync(JsonObject job, CancellationToken cancellationToken)
    {
        await using var source = typeof(RestrictedNetwork).Assembly.GetManifestResourceStream(
            Program
        )!;
        await using var target = File.Create(Path.Combine(Folder, Program));
        await source.CopyToAsync(target, cancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(Folder, "job.json"),
            job.ToJsonString(),
            cancellationToken
        );

        // No DNS server can be reached.
        await File.WriteAllTextAsync(
            session.Folders.HostsFile,
            $"127.0.0.1 localhost {Dns.GetHostName()}\n",
            cancellationToken
        );
    }

    private async Task ReadOutputAsync(TextReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            if (line.StartsWith(ReadyPrefix, StringComparison.Ordinal))
                _ready.TrySetResult(
                    int.Parse(line.AsSpan(ReadyPrefix.Length), CultureInfo.InvariantCulture)
                );
            else if (ContainerEngine.IsMessage(line))
                _lastOutput = line;
        }
    }

    private UnixDomainSocketEndPoint SocketAt(string name) => new(Path.Combine(Folder, name));
}
