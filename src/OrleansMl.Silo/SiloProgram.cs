using System.Collections;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Platform;
using OrleansMl.Silo.Doctor;
using OrleansMl.Silo.Operations;

namespace OrleansMl.Silo;

/// <summary>The silo's entry point.</summary>
internal static partial class SiloProgram
{
    private const int Stopped = 0;
    private const int Failed = 1;
    private const int WrongConfiguration = 2;

    /// <summary>Runs the silo until it is stopped and returns the exit code.</summary>
    /// <param name="adjust">Overrides registrations, for tests.</param>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> args,
        Action<WebApplicationBuilder>? adjust = null
    )
    {
        try
        {
            var line = SiloCommandLine.Parse(args);
            if (line.ShowHelp)
                return Print(SiloCommandLine.Help);
            if (line.ShowVersion)
                return Print(typeof(SiloProgram).Assembly.GetName().Version!.ToString(3));
            var configuration = SiloConfiguration.Load(line, ReadEnvironment());
            if (line.CheckOnly)
                return Print("The configuration is valid.");
            if (NativeLibraries.FindMissingPrerequisite() is { } missing)
                return Reject([missing]);
            NativeEnvironment.OrderCudaDevices();
            if (line.Doctor)
                return await NodeDoctor.RunAsync(configuration, line.DoctorGpu) ? Stopped : Failed;
            // Check before writing anything, so that a failed start leaves no files behind.
            var endpoints = SiloEndpoints.Resolve(configuration.Silo);
            endpoints.RequireFree();
            NativeEnvironment.KeepFilesPrivate();
            using (var data = DataDirectory.Lock(configuration.Silo.DataDirectory))
            {
                if (await RunAsync(configuration, endpoints, data, adjust) is { } exitCode)
                    return exitCode;
            }

            // The checks of grain calls and the sandbox depend on authentication, so the host is built again.
            return await RunAsync([.. args, "--Security:Required=true"], adjust);
        }
        catch (ConfigurationException e)
        {
            return Reject(e.Errors);
        }
        catch (OptionsValidationException e)
        {
            return Reject([.. e.Failures]);
        }
        catch (InvalidInputException e)
        {
            return Reject([e.Message]);
        }
    }

    /// <returns>The exit code, or null without starting if the database requires authentication and the configuration does not.</returns>
    private static async Task<int?> RunAsync(
        SiloConfiguration configuration,
        SiloEndpoints endpoints,
        DataDirectory data,
        Action<WebApplicationBuilder>? adjust
    )
    {
        NativeEnvironment.DisableOnnxRuntimeTelemetry();
        MemoryShares.Of(configuration.Silo).LimitHeap(ReadEnvironment().Keys);
        var identity = new SiloIdentity(
            configuration.Silo.Name,
            data.NextIncarnation(TimeProvider.System),
            configuration.Silo.Labels
        );
        await using var app = SiloHost.Build(configuration, data, endpoints, identity, adjust);
        using var requests = HostPlatform.Processes.ListenForStop(app.Lifetime.StopApplication);
        var logger = app.Services.GetRequiredService<ILogger<SiloIdentity>>();
        try
        {
            var stopping = app.Lifetime.ApplicationStopping;
            await SiloHost.PrepareDatabaseAsync(app, stopping);
            if (await app.Services.GetRequiredService<StoredAuthentication>().ApplyAsync(stopping))
                return null;
            await app.StartAsync(CancellationToken.None);
        }
        catch (Exception e) when (e is not OptionsValidationException)
        {
            LogStartFailed(logger, e, identity.Name);
            return Failed;
        }
        new SiloRecord
        {
            Name = identity.Name,
            ProcessId = Environment.ProcessId,
            Url = endpoints.PublicUrl,
            GrpcUrl = endpoints.PublicGrpcUrl,
            SiloPort = endpoints.SiloPort,
            GatewayPort = endpoints.GatewayPort,
            Incarnation = identity.Incarnation,
        }.Write(data.Path);
        if (endpoints.PublicGrpcUrl is { } grpc)
            LogGrpc(logger, identity.Name, grpc);
        LogStarted(
            logger,
            identity.Name,
            string.Join(',', configuration.Silo.Roles),
            endpoints.PublicUrl,
            new IPEndPoint(endpoints.Address, endpoints.SiloPort)
        );
        try
        {
            ServiceManager.NotifyReady(Environment.GetEnvironmentVariable(ServiceManager.Variable));
        }
        catch (SocketException e)
        {
            // The variable may be inherited from a parent service, whose socket is not meant for this process.
            LogNotifyFailed(logger, identity.Name, e.Message);
        }
        await app.WaitForShutdownAsync(CancellationToken.None);
        return Stopped;
    }

    private static Dictionary<string, string?> ReadEnvironment() =>
        Environment
            .GetEnvironmentVariables()
            .Cast<DictionaryEntry>()
            .ToDictionary(entry => (string)entry.Key, entry => (string?)entry.Value);

    private static int Print(string text)
    {
        System.Console.WriteLine(text);
        return Stopped;
    }

    private static int Reject(IReadOnlyList<string> errors)
    {
        foreach (var error in errors)
            System.Console.Error.WriteLine($"error: {error}");
        return WrongConfiguration;
    }

    [LoggerMessage(
        LogLevel.Information,
        "Silo {Name} is up with roles {Roles}: HTTP at {Url}, silos at {Endpoint}"
    )]
    private static partial void LogStarted(
        ILogger logger,
        string name,
        string roles,
        string url,
        IPEndPoint endpoint
    );

    [LoggerMessage(LogLevel.Information, "Silo {Name} listens for gRPC at {Url}")]
    private static partial void LogGrpc(ILogger logger, string name, string url);

    [LoggerMessage(
        LogLevel.Warning,
        "Silo {Name} is up, but the service manager could not be notified: {Error}"
    )]
    private static partial void LogNotifyFailed(ILogger logger, string name, string error);

    [LoggerMessage(LogLevel.Critical, "Silo {Name} could not start")]
    private static partial void LogStartFailed(ILogger logger, Exception exception, string name);
}
