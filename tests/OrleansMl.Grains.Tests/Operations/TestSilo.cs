using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Grains.Tests.Operations;

internal sealed record TestSilo(string Roles, string[] Devices, params GpuBudget[] Gpus);
