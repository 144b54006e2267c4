namespace OrleansMl.Engines.Onnx.Tests.Serving.Acceleration;

/// <summary>SwiftShader, the Vulkan driver that comes with Chromium and runs shaders on the CPU.</summary>
internal static class SoftwareAdapter
{
    public const string Library = "/usr/lib/chromium/libvk_swiftshader.so";
    private const string Manifest = "/usr/lib/chromium/vk_swiftshader_icd.json";

    /// <summary>Returns the environment variables that make WebGPU use the adapter, or skips the test if it is not installed.</summary>
    public static Dictionary<string, string> Require(string manifest = Manifest)
    {
        Assert.SkipUnless(
            File.Exists(Library)
                && System.Runtime.InteropServices.NativeLibrary.TryLoad("libvulkan.so.1", out _),
            "needs chromium-common and libvulkan1; scripts/test installs them"
        );
        return new(StringComparer.Ordinal)
        {
            ["ORT_WEBGPU_EP_ALLOW_SOFTWARE_ADAPTER"] = "1",
            ["VK_ICD_FILENAMES"] = manifest,
        };
    }
}
