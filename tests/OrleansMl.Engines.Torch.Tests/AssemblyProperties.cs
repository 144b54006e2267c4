using Xunit.Sdk;
using Xunit.v3;

// LibTorch's random generator is process-wide, so parallel tests would not be reproducible.
[assembly: Parallelization(Mode = ParallelMode.None)]
