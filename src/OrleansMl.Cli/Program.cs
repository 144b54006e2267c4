using System.Globalization;
using OrleansMl.Cli;
using OrleansMl.Cli.Code;

// DOTNET_SYSTEM_GLOBALIZATION_INVARIANT can override the build's setting.
CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;

SerializerWarmUp.StartFor(args);
using var console = new Utf8Console();
using var signals = new TerminationSignals();
return await new OmlProgram(CliEnvironment.OfProcess()).RunAsync(args, signals.Token);
