using System.CommandLine;
using System.Net;
using OrleansMl.Cli.Flows;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Platform;
using OrleansMl.Silo.Operations;

namespace OrleansMl.Cli.Operations;

/// <summary><c>oml up</c>: starts a silo process and waits until it responds.</summary>
internal static class UpCommand
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(120);

    public static Command Build()
    {
        var command = new Command(
            "up",
            "Start a silo: a single server process that runs all services with an embedded database. --url sets the listen address; port 0 picks a free port."
        );
        var data = command.Option<string>(
            "--data DIR",
            "Folder for the embedded database, artifacts and logs. Each silo needs its own folder.",
            otherwise: "oml-data"
        );
        var config = command.Option<string?>(
            "--config FILE",
            "The silo's configuration file; see cluster-config/."
        );
        var detach = command.Option<bool>(
            "--detach",
            "Run the silo in the background, logging to DIR/silo.log. To stop a silo that runs in the background, use 'oml down'."
        );
        detach.Aliases.Add("-d");
        var grpc = command.Option<string?>(
            "--grpc-url URL",
            "Address for unencrypted gRPC; port 0 picks a free port. Default: the address in the silo's configuration. Without an address, unencrypted gRPC is disabled."
        );
        var flow = command.Option<string?>(
            "--flow FILE",
            "Save and run the flow that this file defines. The file name becomes the flow's name. The flow may import data from the folder that contains the flow file."
        );
        var rest = command.Argument<string[]>(
            "SILO-ARGUMENTS",
            "Extra arguments to pass to the silo. Put the silo's arguments after '--', as in 'oml up -- --Workers:Threads 2'.",
            arity: ArgumentArity.ZeroOrMore
        );
        command.Examples(
            "oml up",
            "oml up --data /var/lib/oml --url http://127.0.0.1:9000",
            "oml up --detach && oml status",
            "oml up --grpc-url http://127.0.0.1:8081",
            "oml up --config cluster-config/three-silos/silo-1.json",
            "oml up --detach --flow examples/flow.yaml",
            "oml up -- --Workers:Threads 2"
        );
        return command.Runs(session =>
            RunAsync(
                session,
                new Plan(
                    session.Get(data),
                    session.Get(config),
                    session.Get(detach),
                    session.Arguments.GetResult(data) is { Implicit: false },
                    session.Get(grpc),
                    session.Get(flow),
                    session.Get(rest) ?? []
                )
            )
        );
    }

    private static async Task<int> RunAsync(CliSession session, Plan plan)
    {
        // The configuration file's addresses and folder apply unless the command line overrides them.
        var settings = plan.Config is { } file
            ? SiloSettings.Read(file, session.Environment.Variable)
            : null;
        var isNamed =
            settings is null
            || session.Arguments.GetResult(GlobalOptions.Url) is { Implicit: false };
        var listen = isNamed
            ? Address($"{session.Endpoints[0]}", "--url", GlobalOptions.DefaultUrl)
            : Configured(settings!.Url ?? GlobalOptions.DefaultUrl);
        var url = SiloProcess.WithPort(listen);
        var dataDirectory = Path.GetFullPath(
            plan.DataGiven ? plan.Data : settings?.DataDirectory ?? plan.Data
        );
        var command = new List<string>(
            SiloLocator.Find(AppContext.BaseDirectory, session.Environment.Variable)
        );
        if (plan.Config is not null)
            command.AddRange(["--config", Path.GetFullPath(plan.Config)]);
        // Another server on that address would be mistaken for the new silo.
        RequireFree(url, "--url");
        if (isNamed)
            command.AddRange(["--url", url.GetLeftPart(UriPartial.Authority)]);
        else if (listen.Port == 0)
            command.AddRange(["--url", SiloSettings.WithPort(settings!.Url!, url.Port)]);
        if (settings is null || plan.DataGiven)
            command.AddRange(["--data", dataDirectory]);
        var grpc = plan.Grpc is null
            ? null
            : SiloProcess
                .WithPort(Address(plan.Grpc, "--grpc-url", "http://127.0.0.1:8081"))
                .GetLeftPart(UriPartial.Authority);
        if (grpc is not null)
        {
            RequireFree(new Uri(grpc), "--grpc-url");
            command.AddRange(["--grpc-url", grpc]);
        }
        if (plan.Flow is { } flow)
            command.AddRange([
                "--Gateway:ImportRoots:0",
                Path.GetDirectoryName(Path.GetFullPath(flow))!,
            ]);
        command.AddRange(plan.Rest);

        var isNew = plan.Detach && !Directory.Exists(dataDirectory);
        if (isNew)
            MakeFolder(dataDirectory);
        var log = Path.Combine(dataDirectory, "silo.log");
        var logged = File.Exists(log) ? new FileInfo(log).Length : 0;
        using var silo = plan.Detach
            ? HostPlatform.Processes.StartDetached(command, log)
            : SiloProcess.StartAttached(command);
        try
        {
            var ended = silo.WaitForExitAsync(session.Stopping);
            if (!await IsReadyAsync(session, url, ended))
            {
                if (plan.Detach)
                    await PrintErrorsAsync(session, log, logged);
                // A silo that rejected its configuration should leave nothing behind but the printed errors.
                var isGone = isNew && silo.ExitCode == ExitCodes.BadInput && TryRemove(log);
                session.Note(
                    isGone ? "error: the silo exited before it was ready."
                    : plan.Detach ? $"error: the silo exited before it was ready; its log is {log}"
                    : "error: the silo exited before it was ready; see its messages above."
                );
                return silo.ExitCode == ExitCodes.BadInput ? ExitCodes.BadInput : ExitCodes.Failed;
            }
            session.Result(
                new
                {
                    url = url.GetLeftPart(UriPartial.Authority),
                    grpcUrl = grpc,
                    processId = silo.Id,
                    dataDirectory,
                },
                $"ready at {url.GetLeftPart(UriPartial.Authority)}{(grpc is null ? "" : $", gRPC at {grpc}")} (process {silo.Id}, data in {dataDirectory})"
            );
            var code = plan.Flow is null
                ? ExitCodes.Done
                : await FlowStart.RunAsync(session, url, plan.Flow);
            if (plan.Detach)
                return code;
            await ended;
            return silo.ExitCode == 0 ? ExitCodes.Done : ExitCodes.Failed;
        }
        catch (OperationCanceledException) when (session.Stopping.IsCancellationRequested)
        {
            HostPlatform.Processes.RequestStop(silo);
            // The silo checkpoints, hands over and exits on its own; a second Ctrl+C ends it early.
            await silo.WaitForExitAsync(CancellationToken.None);
            return silo.ExitCode == 0 ? ExitCodes.Done : ExitCodes.Failed;
        }
        catch
        {
            HostPlatform.Processes.RequestStop(silo);
            throw;
        }
    }

    private static void MakeFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(
                path,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
    }

    private static bool TryRemove(string log)
    {
        var folder = Path.GetDirectoryName(log)!;
        if (Directory.EnumerateFileSystemEntries(folder).Any(entry => entry != log))
            return false;
        Directory.Delete(folder, recursive: true);
        return true;
    }

    private static void RequireFree(Uri url, string option)
    {
        var address =
            IPAddress.TryParse(url.Host.Trim('[', ']'), out var ip) ? ip
            : url.Host == "localhost" ? IPAddress.Loopback
            : null;
        if (address is not null)
            ListenAddress.RequireFree(address, url.Port, option);
    }

    // Prints the errors that the silo has logged since it started.
    private static async Task PrintErrorsAsync(CliSession session, string log, long from)
    {
        if (!File.Exists(log))
            return;
        await using var file = new FileStream(
            log,
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite
        );
        file.Position = Math.Min(from, file.Length);
        using var reader = new StreamReader(file);
        while (await reader.ReadLineAsync(session.Stopping) is { } line)
        {
            if (line.StartsWith("error: ", StringComparison.Ordinal))
                session.Note(line);
        }
    }

    private static async Task<bool> IsReadyAsync(CliSession session, Uri url, Task ended)
    {
        var options = session.ClientOptions();
        options.Endpoints = [url];
        options.OnRetry = null;
        options.Timeout = StartTimeout;
        options.RetryDelay = TimeSpan.FromMilliseconds(100);
        options.MaxRetryDelay = TimeSpan.FromMilliseconds(300);
        options.MaxRetries = 1000;
        using var client = new OrleansMlClient(options);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(session.Stopping);
        var ready = client.WaitUntilReadyAsync(stop.Token);
        if (await Task.WhenAny(ready, ended) == ready)
        {
            await ready;
            return true;
        }
        await stop.CancelAsync();
        await ended;
        return false;
    }

    // '+' means all interfaces. The silo itself rejects invalid addresses.
    private static Uri Configured(string url) =>
        Uri.TryCreate(
            url.Replace("://+", "://127.0.0.1", StringComparison.Ordinal),
            UriKind.Absolute,
            out var address
        )
            ? address
            : new Uri(GlobalOptions.DefaultUrl);

    private static Uri Address(string url, string option, string example) =>
        Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Scheme == "http"
            ? address
            : throw new InvalidInputException(
                $"{option}: expected an address such as {example}, got '{url}'."
            );

    private sealed record Plan(
        string Data,
        string? Config,
        bool Detach,
        bool DataGiven,
        string? Grpc,
        string? Flow,
        IReadOnlyList<string> Rest
    );
}
