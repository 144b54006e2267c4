using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Data;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Platform;
using OrleansMl.Worker;
using OrleansMl.Worker.Training;

if (
    OperatingSystem.IsLinux()
    && LibTorchInstallation.SelectedFolder is { } libTorch
    && !LibTorchContext.IsCurrent
)
    return new LibTorchContext(libTorch).Run(args);

if (args is ["--probe", { Length: > 0 } device])
{
    var probe = AcceleratorProbe.Run(device);
    Console.Error.WriteLine(probe.Error ?? $"The device '{device}' is available.");
    return probe.IsAvailable ? WorkerProtocol.ExitDone : WorkerProtocol.ExitDeviceUnavailable;
}
if (args is not ["--socket", { Length: > 0 } socketPath])
{
    Console.Error.WriteLine(
        "usage: OrleansMl.Worker --socket PATH | --probe DEVICE\nStarted by a silo for a compute slot; PATH is the Unix domain socket that the silo listens on.\n--probe checks one device, such as cuda:0, and exits."
    );
    return WorkerProtocol.ExitUsage;
}
HostPlatform.Processes.IsolateWorker();

// Ignore signals that a service manager or terminal sends to the silo's whole group. The silo controls its workers' shutdown, and an orphaned
// worker exits on its own.
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, c => c.Cancel = true);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, c => c.Cancel = true);

await using var services = new ServiceCollection()
    .AddSingleton(TimeProvider.System)
    .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
    .AddOrleansMlData()
    // The reference for imported graphs runs once per training, so its speed is of no interest.
    .AddOnnxEngine(options =>
    {
        options.TimedCalls = 1;
        options.LoadTimeout = TimeSpan.FromMinutes(10);
        // A worker does not know the silo's setting, and scores only on GPUs.
        options.UseVectorizedEvaluator = false;
    })
    .BuildServiceProvider();

return new WorkerHost(
    new WorkerJobs(services),
    TimeProvider.System,
    HostPlatform.Processes.ExitImmediately
).Run(socketPath);
