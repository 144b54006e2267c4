using OrleansMl.Grains.Tests.Work;
using OrleansMl.Platform;
using OrleansMl.Silo;
using OrleansMl.Silo.Tests;
using OrleansMl.Silo.Tests.Parsers;
using OrleansMl.Silo.Tests.Serving.Fuzzing;
using OrleansMl.Silo.Tests.Training;
using OrleansMl.Worker.Training;

// Started by a supervisor under test, this program is a worker with a fake engine; else it runs the tests.
if (args is ["--socket", var socketPath])
{
    HostPlatform.Processes.IsolateWorker();
    return new WorkerHost(
        new ScriptedEngine(),
        TimeProvider.System,
        HostPlatform.Processes.ExitImmediately
    ).Run(socketPath);
}

// A silo with the tests' counting task.
if (args is ["silo", ..])
    return await SiloProgram.RunAsync(args[1..], builder => CountWork.Register(builder.Services));

// By scripts/fuzz.
if (args is ["fuzz", "parsers", ..])
    return ParserFuzz.Run(args[2..]);
if (args is ["fuzz", ..])
    return await FuzzCommand.RunAsync(args[1..]);
return await Xunit.MicrosoftTestingPlatform.TestPlatformTestFramework.RunAsync(
    args,
    SelfRegisteredExtensions.AddSelfRegisteredExtensions
);
