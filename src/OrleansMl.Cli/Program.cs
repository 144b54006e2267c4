using OrleansMl.Cli;
using OrleansMl.Cli.Code;

SerializerWarmUp.StartFor(args);
using var console = new Utf8Console();
using var signals = new TerminationSignals();
return await new OmlProgram(CliEnvironment.OfProcess()).RunAsync(args, signals.Token);
