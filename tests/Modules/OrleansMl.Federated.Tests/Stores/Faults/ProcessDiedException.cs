namespace OrleansMl.Federated.Tests.Stores.Faults;

internal sealed class ProcessDiedException() : Exception("injected: the process died");
